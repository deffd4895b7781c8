package dev.zkensemble.launcher;

import java.io.IOException;
import org.apache.jute.Record;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;

/** A database that creates a {@link ProtectedTree} at the start, and for each SNAP and TRUNC. */
class ProtectedDatabase extends ZKDatabase {
    ProtectedDatabase(FileTxnSnapLog files) {
        super(files);
    }

    @Override
    public DataTree createDataTree() {
        return new ProtectedTree();
    }

    @Override
    public DataTree.ProcessTxnResult processTxn(TxnHeader header, Record txn, TxnDigest digest) {
        WriteRecorder.record(getDataTree(), header, txn);
        return super.processTxn(header, txn, digest);
    }

    /**
     * Is called when a follower loses its leader at the end of a synchronization. Before 3.9.3, it has only logged the leader's
     * history by then. It would vote with the new epoch but its old tree, and could win without committed transactions.
     */
    void applyLog() {
        try {
            commit();
            fastForwardDataBase();
        } catch (IOException e) {
            System.err.println("Cannot apply the transaction log, so the server loads its files again: " + e);
            clear();
        }
    }

    ProtectedTree tree() {
        return (ProtectedTree) getDataTree();
    }
}
