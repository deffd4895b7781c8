package dev.zkensemble.launcher;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.server.quorum.QuorumPacket;
import org.apache.zookeeper.server.quorum.QuorumPeer;

/**
 * Bounds the transactions that this server has accepted, but not yet synced to its log and applied. They accumulate if the
 * quorum is faster than this server, or if a leader prepares them faster than they are committed.
 * Each role has its own instance, which one thread uses.
 */
final class LocalBacklog {
    /** The backlog is counted in batches of this size, so that a small transaction costs one addition. */
    static final long BATCH = 256 << 10;

    private static final class Batch {
        long lastZxid;
        long bytes;
    }

    private final QuorumPeer peer;
    private final ProtectedDatabase database;
    private final boolean keepsLog;
    private final Deque<Batch> batches = new ArrayDeque<>();
    private Batch open = new Batch();
    private long committed;
    private volatile long bytes;

    LocalBacklog(QuorumPeer peer, ProtectedDatabase database, boolean keepsLog) {
        this.peer = peer;
        this.database = database;
        this.keepsLog = keepsLog;
    }

    /** Handles a packet of the leader. */
    void received(QuorumPacket packet, boolean proposes, boolean commits) throws IOException {
        if (commits) {
            committed = packet.getZxid();
        }
        if (proposes) {
            add(packet.getZxid(), packet.getData().length + HeapBudget.TRANSACTION);
        }
        awaitRoom();
    }

    void add(long zxid, long cost) {
        open.lastZxid = zxid;
        open.bytes += cost;
        if (open.bytes >= BATCH) {
            bytes += open.bytes;
            batches.add(open);
            open = new Batch();
        }
    }

    /** All added transactions must have been queued for the log. */
    void awaitRoom() throws IOException {
        while (!batches.isEmpty() && (bytes > HeapBudget.localBacklog() || isApplied(batches.element().lastZxid))) {
            await(batches.element().lastZxid);
            awaitWhileLeading(batches.element().lastZxid);
            bytes -= batches.remove().bytes;
        }
    }

    private boolean isApplied(long zxid) {
        return isSynced(zxid) && database.getDataTreeLastProcessedZxid() >= zxid;
    }

    private boolean isSynced(long zxid) {
        return !keepsLog || database.syncedZxid() >= zxid;
    }

    /** Fails after syncLimit. It cannot wait for a commit that this thread has yet to read. */
    private void await(long zxid) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos((long) peer.getTickTime() * peer.getSyncLimit());
        while (!isSynced(zxid) || database.getDataTreeLastProcessedZxid() < Math.min(zxid, committed)) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("Leaving the quorum, because 0x" + Long.toHexString(zxid) + " was not logged and applied within syncLimit");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    /** It has no deadline, because a busy leader must not resign. ZooKeeper ends a leadership whose quorum commits nothing. */
    private void awaitWhileLeading(long zxid) {
        while (peer.leader != null && database.getDataTreeLastProcessedZxid() < zxid) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    long bytes() {
        return bytes;
    }
}
