package dev.zkensemble.launcher;

import java.util.ArrayDeque;
import java.util.Deque;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/** A database whose history, from which a leader sends a DIFF, has no gap and a bounded size. */
class HistoryDatabase extends ZKDatabase {
    private static final class Entry {
        final long zxid;
        final long bytes;

        Entry(Request request) {
            zxid = request.zxid;
            bytes = HeapBudget.costOf(request.getTxn());
        }
    }

    /** One for each entry of committedLog, under the same lock. */
    private final Deque<Entry> entries = new ArrayDeque<>();
    private volatile long bytes;

    HistoryDatabase(FileTxnSnapLog files) {
        super(files);
    }

    /** The log files have a gap wherever this server has received a snapshot, and ZooKeeper would send them regardless. */
    @Override
    public boolean isTxnLogSyncEnabled() {
        return false;
    }

    /** Stores a copy without the client's packet, which can be large even if the transaction is only an error. */
    @Override
    public void addCommittedProposal(Request request) {
        long zxid = request.getHdr().getZxid(); // before 3.9.4, an observer leaves request.zxid unset
        Request copy = new Request(request.sessionId, request.cxid, request.type, request.getHdr(), request.getTxn(), zxid);
        copy.setTxnDigest(request.getTxnDigest());
        logLock.writeLock().lock();
        try {
            if (entries.isEmpty() || zxid > entries.getLast().zxid) {
                super.addCommittedProposal(copy);
                entries.add(new Entry(copy));
                bytes += entries.getLast().bytes;
                trim();
            }
        } finally {
            logLock.writeLock().unlock();
        }
    }

    /** Keeps the newest entry, because a leader derives the target of a TRUNC from it. */
    private void trim() {
        while (entries.size() > committedLog.size()) {
            bytes -= entries.remove().bytes;
        }
        while (entries.size() > 1 && bytes > HeapBudget.history()) {
            bytes -= entries.remove().bytes;
            committedLog.remove();
            minCommittedLog = entries.element().zxid;
        }
    }

    @Override
    public void clear() {
        clearHistory();
        super.clear();
    }

    /** Before 3.9.4, some transactions of a synchronization reach the tree but not the history. */
    void clearHistoryIfBehind() {
        if (Truncation.isTransactionAfter(getDataTreeLastProcessedZxid(), getmaxCommittedLog())) {
            clearHistory();
        }
    }

    private void clearHistory() {
        logLock.writeLock().lock();
        try {
            committedLog.clear();
            entries.clear();
            bytes = 0;
            minCommittedLog = 0;
            maxCommittedLog = 0;
        } finally {
            logLock.writeLock().unlock();
        }
    }

    long historyBytes() {
        return bytes;
    }
}
