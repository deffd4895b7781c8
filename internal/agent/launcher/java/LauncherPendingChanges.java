package org.apache.zookeeper.server;

import java.util.HashMap;
import java.util.List;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.ZooKeeperServer.ChangeRecord;

/**
 * A leader's last pending change of each znode. ZooKeeper gives each change its own copy of the ACL, so a transaction that changes many
 * children of a znode with a long ACL would exhaust the heap. This table replaces such a copy with the original.
 * Its type arguments are Object, because the self-test matches an override by its erased signature.
 */
public final class LauncherPendingChanges extends HashMap<Object, Object> {
    private static final long serialVersionUID = 1;
    /** The estimate of a pending change includes a copy of up to this many entries. */
    private static final int SHORT_ACL = 16;

    private final transient ZooKeeperServer server;

    public LauncherPendingChanges(ZooKeeperServer server) {
        this.server = server;
    }

    /** Runs in the one thread that prepares requests. ZooKeeper changes no ACL in place. */
    @Override
    public Object put(Object path, Object value) {
        ChangeRecord earlier = (ChangeRecord) super.put(path, value);
        ChangeRecord change = (ChangeRecord) value;
        if (change.acl != null && change.acl.size() > SHORT_ACL) {
            DataTree tree = server.getZKDatabase().getDataTree();
            List<ACL> original = earlier != null ? earlier.acl : LauncherAccess.aclOf(tree, tree.getNode(change.path));
            if (change.acl.equals(original)) {
                change.acl = original;
            }
        }
        return earlier;
    }
}
