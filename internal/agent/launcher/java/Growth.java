package dev.zkensemble.launcher;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.ByteBufferInputStream;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.LauncherAccess;
import org.apache.zookeeper.txn.CreateContainerTxn;
import org.apache.zookeeper.txn.CreateTTLTxn;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.DeleteTxn;
import org.apache.zookeeper.txn.MultiTxn;
import org.apache.zookeeper.txn.SetACLTxn;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.Txn;
import org.apache.zookeeper.txn.TxnHeader;

/** What a prepared transaction will add to the estimate of a {@link MeasuredTree}. It errs on the high side. */
final class Growth {
    final long zxid;
    final long session;
    /** The net growth. It is negative if the data shrinks. */
    long bytes;
    /** The part of it that is in new ephemeral and container znodes. */
    long lockBytes;
    /** What it adds to the transaction that closes its session. */
    long closeRecordBytes;
    boolean addsAcl;
    /** The index of the first operation of a multi that grows the data. */
    int firstGrowing = -1;
    /** The cost of each value that it writes, by path. */
    final Map<String, Long> values = new HashMap<>(2);

    private long ephemerals;
    private final MeasuredTree tree;
    /** The last earlier transaction that writes each path, unless the tree has applied it. */
    private final Map<String, Growth> lastWrites;
    /** New ACLs, and parents with their first child, which several operations of a multi can share. */
    private final Set<Object> counted = new HashSet<>(2);

    Growth(MeasuredTree tree, Map<String, Growth> lastWrites, TxnHeader header, Record txn) throws IOException {
        this.tree = tree;
        this.lastWrites = lastWrites;
        zxid = header.getZxid();
        session = header.getClientId();
        if (!(txn instanceof MultiTxn)) {
            add(txn);
            return;
        }
        List<Txn> operations = ((MultiTxn) txn).getTxns();
        if (operations.stream().anyMatch(operation -> operation.getType() == OpCode.error)) {
            return;
        }
        for (int i = 0; i < operations.size(); i++) {
            long before = bytes;
            add(decode(operations.get(i)));
            if (firstGrowing < 0 && bytes > before) {
                firstGrowing = i;
            }
        }
    }

    /** Returns the heap to set aside until the tree has applied it. A delete frees nothing before that. */
    long heapBytes() {
        return Math.max(0, bytes) + DataCost.close(ephemerals, closeRecordBytes);
    }

    /** Returns null for a check. */
    private static Record decode(Txn operation) throws IOException {
        Record txn;
        switch (operation.getType()) {
            case OpCode.create:
            case OpCode.create2:
                txn = new CreateTxn();
                break;
            case OpCode.createContainer:
                txn = new CreateContainerTxn();
                break;
            case OpCode.createTTL:
                txn = new CreateTTLTxn();
                break;
            case OpCode.setData:
                txn = new SetDataTxn();
                break;
            case OpCode.delete:
                txn = new DeleteTxn();
                break;
            default:
                return null;
        }
        ByteBufferInputStream.byteBuffer2Record(ByteBuffer.wrap(operation.getData()), txn);
        return txn;
    }

    private void add(Record txn) {
        if (txn instanceof SetDataTxn) {
            SetDataTxn set = (SetDataTxn) txn;
            bytes += DataCost.value(set.getData()) - valueCost(set.getPath());
            values.put(set.getPath(), DataCost.value(set.getData()));
        } else if (txn instanceof CreateTxn) {
            CreateTxn create = (CreateTxn) txn;
            long cost = create(create.getPath(), create.getData(), create.getAcl(), create.getEphemeral());
            if (create.getEphemeral()) {
                lockBytes += cost;
                ephemerals++;
                closeRecordBytes += DataCost.closeRecord(create.getPath());
            }
        } else if (txn instanceof CreateContainerTxn) {
            CreateContainerTxn create = (CreateContainerTxn) txn;
            lockBytes += create(create.getPath(), create.getData(), create.getAcl(), true);
        } else if (txn instanceof CreateTTLTxn) {
            CreateTTLTxn create = (CreateTTLTxn) txn;
            create(create.getPath(), create.getData(), create.getAcl(), true);
        } else if (txn instanceof DeleteTxn) {
            String path = ((DeleteTxn) txn).getPath();
            DataNode node = tree.getNode(path);
            bytes -= DataCost.znode(path, null, node != null && node.stat.getEphemeralOwner() != 0) + valueCost(path);
        } else if (txn instanceof SetACLTxn) {
            SetACLTxn set = (SetACLTxn) txn;
            bytes += newAclCost(set.getAcl()) - ownAclCost(set.getPath());
        }
    }

    private long create(String path, byte[] data, List<ACL> acl, boolean owned) {
        String parent = path.substring(0, path.lastIndexOf('/'));
        boolean firstChild = MeasuredTree.childrenCost(tree.getNode(parent)) == 0 && counted.add(parent);
        long cost = DataCost.znode(path, data, owned) + newAclCost(acl) + (firstChild ? DataCost.CHILDREN : 0);
        values.put(path, DataCost.value(data));
        bytes += cost;
        return cost;
    }

    private long valueCost(String path) {
        Growth last = values.containsKey(path) ? this : lastWrites.get(path);
        if (last != null) {
            return last.values.get(path);
        }
        DataNode node = tree.getNode(path);
        return node == null ? 0 : DataCost.value(node.getData());
    }

    private long newAclCost(List<ACL> acl) {
        if (LauncherAccess.usersOf(tree, acl) > 0 || !counted.add(acl)) {
            return 0;
        }
        addsAcl = true;
        return DataCost.acl(acl);
    }

    /** Returns the cost of a znode's ACL if no other znode has it. */
    private long ownAclCost(String path) {
        List<ACL> acl = LauncherAccess.aclOf(tree, tree.getNode(path));
        return LauncherAccess.usersOf(tree, acl) == 1 ? DataCost.acl(acl) : 0;
    }
}
