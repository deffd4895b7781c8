package org.apache.zookeeper.server.quorum;

import java.io.IOException;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.server.util.ZxidUtils;

/**
 * A leader on which no commit depends on a transaction that a follower has truncated. A follower that reconnects is told to
 * truncate all that the leader has not applied. This class is in ZooKeeper's package, because it uses package-private fields.
 */
public class LauncherLeader extends Leader {
    /** The thread ID of the newest connection of each learner. */
    private final Map<Long, Long> connections = new HashMap<>();

    protected LauncherLeader(QuorumPeer peer, LeaderZooKeeperServer server) throws IOException {
        super(peer, server);
    }

    /** ZooKeeper's own pings are empty, and its learners ignore the content. The learner must have answered one before. */
    protected static void ping(LearnerHandler learner, byte[] content) {
        learner.queuePacket(new QuorumPacket(PING, -1, content, null));
    }

    /** Is called for each connecting learner, before the leader chooses how to synchronize it. */
    @Override
    public void waitForEpochAck(long id, StateSummary state) throws IOException, InterruptedException {
        super.waitForEpochAck(id, state);
        long committed = discardAcknowledgments(id);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(syncTimeout());
        while (ZxidUtils.getCounterFromZxid(committed) != 0 && getZKDatabase().getmaxCommittedLog() < committed) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("Cannot synchronize server " + id + " before 0x" + Long.toHexString(committed) + " is applied");
            }
            Thread.sleep(1);
        }
    }

    /** The follower receives and acknowledges these proposals again. The result is the last commit that may have counted on it. */
    private synchronized long discardAcknowledgments(long id) {
        connections.merge(id, Thread.currentThread().getId(), Math::max);
        for (Proposal proposal : outstandingProposals.values()) {
            proposal.qvAcksetPairs.forEach(quorum -> quorum.getAckset().remove(id));
        }
        return lastCommitted;
    }

    /** Closes an earlier connection of a learner that has connected again, whose acknowledgments can arrive late. */
    @Override
    public synchronized void processAck(long id, long zxid, SocketAddress address) {
        Thread current = Thread.currentThread();
        if (current instanceof LearnerHandler && current.getId() < connections.getOrDefault(id, 0L)) {
            throw new IllegalStateException("Server " + id + " has a newer connection");
        }
        super.processAck(id, zxid, address);
    }
}
