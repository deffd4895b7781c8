package dev.zkensemble.launcher;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.util.ZxidUtils;

/** A database that knows whether its files contain exactly its tree. See docs/design/elections.md. */
final class TrackedDatabase extends ProtectedDatabase {
    private static final long UNKNOWN = Long.MIN_VALUE;
    /** With fewer znodes, a young collection takes well under 100 ms. */
    private static final int LARGE_TREE = 50_000;

    /** The zxid to which a synced snapshot and the logs lead without a gap. */
    private final AtomicLong stored = new AtomicLong(UNKNOWN);
    /** The zxid of the tree after the last load or synced snapshot. */
    private volatile long base = UNKNOWN;

    TrackedDatabase(FileTxnSnapLog files) {
        super(files);
    }

    @Override
    public void clear() {
        stored.set(UNKNOWN);
        super.clear();
    }

    @Override
    public long loadDataBase() throws IOException {
        long zxid = super.loadDataBase();
        stored.set(baseIsSynced() ? zxid : UNKNOWN);
        // Otherwise the next young collections copy the loaded znodes, and stop writes while another member restarts.
        // A later load follows TRUNC, and the quorum may be waiting for it.
        if (base == UNKNOWN && getNodeCount() >= LARGE_TREE) {
            System.gc();
        }
        base = zxid;
        return zxid;
    }

    @Override
    void snapshotWritten() {
        super.snapshotWritten();
        long zxid = getDataTreeLastProcessedZxid();
        stored.set(baseIsSynced() ? zxid : UNKNOWN);
        base = zxid;
    }

    /**
     * A periodic snapshot is not synced, so it waits for the next commit if a power loss would make it harmful. It would
     * overwrite the snapshot that the logs continue, or have the counter 0 like one that the logs cannot replace.
     */
    private boolean delaysSnapshot() {
        long zxid = getDataTreeLastProcessedZxid();
        return zxid == base || ZxidUtils.getCounterFromZxid(zxid) == 0;
    }

    /** ZooKeeper reads this and {@link #getTxnSize} only to decide whether a periodic snapshot is due. */
    @Override
    public int getTxnCount() {
        return delaysSnapshot() ? 0 : super.getTxnCount();
    }

    @Override
    public long getTxnSize() {
        return delaysSnapshot() ? 0 : super.getTxnSize();
    }

    @Override
    public boolean append(Request request) throws IOException {
        boolean appended = super.append(request);
        if (appended) {
            long zxid = request.getHdr().getZxid();
            boolean beginsEpoch = ZxidUtils.getCounterFromZxid(zxid) == 1;
            stored.updateAndGet(last -> last != UNKNOWN && (zxid == last + 1 || beginsEpoch && zxid > last) ? zxid : UNKNOWN);
        }
        return appended;
    }

    /**
     * Is called before the server joins an epoch, whose first transaction would hide a gap at the end of the last one.
     * A leader without transactions has a zxid with the counter 0, which is in no log.
     */
    void epochEnded() {
        long zxid = getDataTreeLastProcessedZxid();
        stored.updateAndGet(last -> zxid == last || zxid > last && ZxidUtils.getCounterFromZxid(zxid) == 0 ? last : UNKNOWN);
    }

    /** Reports whether a restart would load the current tree, provided that {@link #commit} is called first. */
    boolean isStored() {
        return isInitialized() && stored.get() == getDataTreeLastProcessedZxid();
    }
}
