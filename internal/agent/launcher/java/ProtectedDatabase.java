package dev.zkensemble.launcher;

import org.apache.jute.Record;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;

/** A database that creates a {@link ProtectedTree} at the start, and for each SNAP and TRUNC. */
final class ProtectedDatabase extends ZKDatabase {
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

    ProtectedTree tree() {
        return (ProtectedTree) getDataTree();
    }
}
