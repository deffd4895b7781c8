package dev.zkensemble.launcher;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.jute.InputArchive;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.NoNodeException;
import org.apache.zookeeper.KeeperException.NodeExistsException;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.LauncherAccess;
import org.apache.zookeeper.txn.TxnHeader;

/** A tree that replays transactions correctly over a snapshot that already has some of their effects. */
final class ProtectedTree extends GuardedTree {
    /** The paths that have the placeholder ACL. It is null while the superclass constructor calls setACL. */
    private volatile Set<String> withoutAcl = Collections.emptySet();
    /** The last transaction whose effect the newest snapshot file can have. The file's name shows only where it began. */
    private volatile long savedUpTo;
    final LogEnds logEnds = new LogEnds();

    @Override
    public ProcessTxnResult processTxn(TxnHeader header, Record txn) {
        logEnds.applied(header.getZxid());
        return super.processTxn(header, txn);
    }

    @Override
    public void deserialize(InputArchive archive, String tag) throws IOException {
        AclKeyFilter filter = new AclKeyFilter(archive, getReferenceCountedAclCache());
        super.deserialize(filter, tag);
        withoutAcl = filter.finish();
    }

    /** ZooKeeper 3.9.7 builds the paths of all children of a znode at once, which need not fit beside a full tree. */
    @Override
    public void serializeNodes(OutputArchive archive) throws IOException {
        Deque<Iterator<String>> unvisited = new ArrayDeque<>();
        unvisited.push(serializeOne(archive, ""));
        while (!unvisited.isEmpty()) {
            if (unvisited.element().hasNext()) {
                unvisited.push(serializeOne(archive, unvisited.element().next()));
            } else {
                unvisited.pop();
            }
        }
        archive.writeString("/", "path"); // marks the end
    }

    /** Writes a znode unless it was deleted meanwhile, and returns the paths of the children that it had at that moment. */
    private Iterator<String> serializeOne(OutputArchive archive, String path) throws IOException {
        DataNode node = getNode(path);
        if (node == null) {
            return Collections.emptyIterator();
        }
        DataNode copy;
        String[] names;
        synchronized (node) {
            copy = LauncherAccess.copyOf(node);
            names = node.getChildren().toArray(new String[0]);
        }
        serializeNodeData(archive, path, copy);
        return names.length == 0 ? Collections.emptyIterator() : Arrays.stream(names).map(name -> path + "/" + name).iterator();
    }

    @Override
    public boolean serializeZxidDigest(OutputArchive archive) throws IOException {
        savedUpTo = lastProcessedZxid;
        return super.serializeZxidDigest(archive);
    }

    @Override
    public boolean deserializeZxidDigest(InputArchive archive, long firstZxid) throws IOException {
        boolean found = super.deserializeZxidDigest(archive, firstZxid);
        ZxidDigest end = getDigestFromLoadedSnapshot();
        savedUpTo = !found ? Long.MAX_VALUE : Math.max(firstZxid, end == null ? 0 : end.getZxid());
        return found;
    }

    /** Reports whether the newest snapshot file can have a transaction after a zxid. */
    boolean isSavedAfter(long zxid) {
        return Truncation.isTransactionAfter(Math.min(savedUpTo, lastProcessedZxid), zxid);
    }

    /**
     * Replaces a znode that this or a later transaction created. Only a replay finds one, and the rest of that
     * replay creates its children again. An older znode means that this server has diverged: it is kept.
     */
    @Override
    public void createNode(String path, byte[] data, List<ACL> acl, long owner, int parentCVersion, long zxid, long time, Stat result)
            throws NoNodeException, NodeExistsException {
        DataNode existing = getNode(path);
        if (existing != null && existing.stat.getCzxid() >= zxid) {
            deleteNode(path, zxid);
        }
        super.createNode(path, data, acl, owner, parentCVersion, zxid, time, result);
    }

    @Override
    public void deleteNode(String path, long zxid) throws NoNodeException {
        super.deleteNode(path, zxid);
        placeholderRemoved(path);
    }

    @Override
    public Stat setACL(String path, List<ACL> acl, int version) throws NoNodeException {
        Stat stat = super.setACL(path, acl, version);
        placeholderRemoved(path);
        return stat;
    }

    private void placeholderRemoved(String path) {
        if (withoutAcl != null && !withoutAcl.isEmpty()) {
            withoutAcl.remove(path);
        }
    }

    /** Returns a znode whose ACL no transaction has set, unless the replay is known to be incomplete. */
    Optional<String> lostAcl() {
        return getDigestFromLoadedSnapshot() == null ? withoutAcl.stream().findFirst() : Optional.empty();
    }
}
