package dev.zkensemble.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import org.apache.jute.Record;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.TxnLog;
import org.apache.zookeeper.server.persistence.Util;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;

/** A database that creates a {@link ProtectedTree} at the start, and for each SNAP and TRUNC. */
class ProtectedDatabase extends ZKDatabase {
    /** Versions without this field ask the file for its position, which is safe. */
    private static final boolean CACHES_LOG_POSITION =
            Arrays.stream(FileTxnLog.class.getDeclaredFields()).anyMatch(field -> field.getName().equals("filePosition"));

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
     * ZooKeeper 3.9 preallocates the log by writing a zero byte, and computes its offset from the last commit. A second
     * preallocation before the next commit would corrupt a record that is larger than preAllocSize.
     */
    @Override
    public boolean append(Request request) throws IOException {
        if (!CACHES_LOG_POSITION) {
            return super.append(request);
        }
        long size = snapLog.getTotalLogSize();
        boolean appended = super.append(request);
        if (snapLog.getTotalLogSize() > size) {
            commit();
        }
        return appended;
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

    @Override
    public boolean truncateLog(long zxid) throws IOException {
        boolean truncated = removeTransactionsAfter(zxid);
        AtomicSnapshots.install(snapLog); // ZooKeeper has replaced it
        return truncated;
    }

    /**
     * ZooKeeper cuts the log after the first transaction at or above the zxid. If only a snapshot has that zxid, as after SNAP,
     * it would keep and apply a transaction that the leader has discarded.
     */
    private boolean removeTransactionsAfter(long zxid) throws IOException {
        commit();
        long kept = -1;
        TxnHeader next;
        try (TxnLog.TxnIterator log = snapLog.readTxnLog(zxid, false)) {
            for (next = log.getHeader(); next != null && next.getZxid() < zxid; next = log.next() ? log.getHeader() : null) {
                kept = Math.max(kept, next.getZxid());
            }
        } catch (IOException e) {
            System.err.println("Cannot read the transaction log to truncate it: " + e);
            return false;
        }
        if (next == null || next.getZxid() == zxid) {
            return super.truncateLog(zxid);
        }
        if (kept >= 0) {
            return super.truncateLog(kept);
        }
        clear();
        rollLog();
        for (File log : Util.sortDataDir(snapLog.getSnapshotLogs(zxid), "log", false)) {
            if (Util.getZxidFromName(log.getName(), "log") > zxid) {
                Files.delete(log.toPath());
            }
        }
        loadDataBase();
        return true;
    }

    ProtectedTree tree() {
        return (ProtectedTree) getDataTree();
    }
}
