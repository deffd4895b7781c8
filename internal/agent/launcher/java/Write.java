package dev.zkensemble.launcher;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.txn.CreateContainerTxn;
import org.apache.zookeeper.txn.CreateTTLTxn;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.DeleteTxn;
import org.apache.zookeeper.txn.MultiTxn;
import org.apache.zookeeper.txn.SetACLTxn;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.Txn;
import org.apache.zookeeper.txn.TxnHeader;

/** One operation of a transaction. */
final class Write {
    // These are logged and replicated like any write, but have no path.
    private static final Write FAILED = new Write("(failed)", 0, 0);
    private static final Write SESSION = new Write("(sessions)", 0, 0);

    final String path;
    final int bytes;
    /** 1 for a create, -1 for a delete, otherwise 0. */
    final int znodes;

    private Write(String path, int bytes, int znodes) {
        this.path = path;
        this.bytes = bytes;
        this.znodes = znodes;
    }

    private Write(String path, byte[] data, int znodes) {
        this(path, data == null ? 0 : data.length, znodes);
    }

    /** Lists the operations of a transaction that the tree has not applied yet. */
    static void forEach(DataTree tree, TxnHeader header, Record txn, Consumer<Write> action) {
        if (txn instanceof SetDataTxn) {
            action.accept(new Write(((SetDataTxn) txn).getPath(), ((SetDataTxn) txn).getData(), 0));
        } else if (txn instanceof CreateTxn) {
            action.accept(new Write(((CreateTxn) txn).getPath(), ((CreateTxn) txn).getData(), 1));
        } else if (txn instanceof CreateContainerTxn) {
            action.accept(new Write(((CreateContainerTxn) txn).getPath(), ((CreateContainerTxn) txn).getData(), 1));
        } else if (txn instanceof CreateTTLTxn) {
            action.accept(new Write(((CreateTTLTxn) txn).getPath(), ((CreateTTLTxn) txn).getData(), 1));
        } else if (txn instanceof DeleteTxn) {
            action.accept(new Write(((DeleteTxn) txn).getPath(), 0, -1));
        } else if (txn instanceof SetACLTxn) {
            action.accept(new Write(((SetACLTxn) txn).getPath(), 0, 0));
        } else if (txn instanceof MultiTxn) {
            forEachInMulti(((MultiTxn) txn).getTxns(), action);
        } else if (header.getType() == OpCode.error) {
            action.accept(FAILED);
        } else if (header.getType() == OpCode.createSession) {
            action.accept(SESSION);
        } else if (header.getType() == OpCode.closeSession) {
            action.accept(SESSION);
            tree.getEphemerals(header.getClientId()).forEach(path -> action.accept(new Write(path, 0, -1)));
        }
    }

    /** Each serialized operation starts with its path, followed by its data, which is not copied here. */
    private static void forEachInMulti(List<Txn> operations, Consumer<Write> action) {
        if (operations.stream().anyMatch(operation -> operation.getType() == OpCode.error)) {
            action.accept(FAILED);
            return;
        }
        for (Txn operation : operations) {
            ByteBuffer record = ByteBuffer.wrap(operation.getData());
            int type = operation.getType();
            int length = record.getInt(0);
            String path = new String(operation.getData(), Integer.BYTES, length, StandardCharsets.UTF_8);
            if (type == OpCode.delete || type == OpCode.deleteContainer) {
                action.accept(new Write(path, 0, -1));
            } else if (type != OpCode.check) {
                action.accept(new Write(path, Math.max(0, record.getInt(Integer.BYTES + length)), type == OpCode.setData ? 0 : 1));
            }
        }
    }
}
