package org.apache.zookeeper.server;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.StatPersisted;
import org.apache.zookeeper.txn.SetACLTxn;

/** Uses package-private fields, so this class is in ZooKeeper's package. */
public final class LauncherAccess {
    private LauncherAccess() {}

    /** Returns the number of znodes that have an ACL. */
    public static long usersOf(DataTree tree, List<ACL> acl) {
        ReferenceCountedACLCache cache = tree.getReferenceCountedAclCache();
        synchronized (cache) {
            AtomicLong users = cache.referenceCounter.get(cache.aclKeyMap.get(acl));
            return users == null ? 0 : users.get();
        }
    }

    /** Returns null if there is no znode, or its ACL is not in the table: the root's at first, or that of a znode that was just deleted. */
    public static List<ACL> aclOf(DataTree tree, DataNode node) {
        ReferenceCountedACLCache cache = tree.getReferenceCountedAclCache();
        synchronized (cache) {
            return node == null ? null : cache.longKeyMap.get(node.acl);
        }
    }

    /** Returns the distinct ACLs of a tree that no other thread changes. */
    public static Collection<List<ACL>> aclsOf(DataTree tree) {
        return tree.getReferenceCountedAclCache().aclKeyMap.keySet();
    }

    /** The caller must hold the lock of the znode. The copy shares the value, which no write changes in place. */
    public static DataNode copyOf(DataNode node) {
        StatPersisted stat = node.stat;
        return new DataNode(node.data, node.acl, new StatPersisted(stat.getCzxid(), stat.getMzxid(), stat.getCtime(), stat.getMtime(),
                stat.getVersion(), stat.getCversion(), stat.getAversion(), stat.getEphemeralOwner(), stat.getPzxid()));
    }

    /** Returns null only if there is no znode. */
    public static byte[] dataOf(DataNode node) {
        return node == null ? null : orEmpty(node.getData());
    }

    /** Is like {@link #dataOf}, after all transactions that a leader has prepared. */
    public static byte[] preparedDataOf(ZooKeeperServer server, String path) {
        synchronized (server.outstandingChanges) {
            ZooKeeperServer.ChangeRecord change = server.outstandingChangesForPath.get(path);
            if (change == null) {
                return dataOf(server.getZKDatabase().getNode(path));
            }
            return change.stat == null ? null : orEmpty(change.data);
        }
    }

    private static byte[] orEmpty(byte[] data) {
        return data == null ? new byte[0] : data;
    }

    /** Older releases leave the former ACL in the pending change of a setACL, from which each later change of the znode copies it. */
    public static void recordPreparedAcl(ZooKeeperServer server, SetACLTxn txn) {
        synchronized (server.outstandingChanges) {
            server.outstandingChangesForPath.get(txn.getPath()).acl = txn.getAcl();
        }
    }

    /** Makes a leader forget the changes of the last transaction that it has prepared, as it does for a failed multi. */
    public static void discardChanges(ZooKeeperServer server, long zxid) {
        synchronized (server.outstandingChanges) {
            Set<String> paths = new HashSet<>();
            while (!server.outstandingChanges.isEmpty() && server.outstandingChanges.getLast().zxid == zxid) {
                paths.add(server.outstandingChanges.removeLast().path);
            }
            paths.forEach(server.outstandingChangesForPath::remove);
            for (ZooKeeperServer.ChangeRecord earlier : server.outstandingChanges) {
                if (paths.contains(earlier.path)) {
                    server.outstandingChangesForPath.put(earlier.path, earlier);
                }
            }
        }
    }
}
