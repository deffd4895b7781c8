package dev.zkensemble.launcher;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.jute.BinaryInputArchive;
import org.apache.zookeeper.server.quorum.QuorumPeer;

/**
 * The last known limits of each voter, which they exchange in pings. A follower answers a ping with pairs of a session and its
 * timeout, and a limit has the same form, with an ID that no session has. Servers without this class ignore it.
 */
final class VoterLimits {
    /** The first byte of a session ID is that of its server, and 0xff is reserved. */
    private static final long MARKER = 0xff4cL << 48;
    private static final int SERVER_MASK = 0xffff;
    private static final int PAIR_BYTES = Long.BYTES + Integer.BYTES;
    private static final long REFUSAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    static final class Limit {
        /** The heap that the data may use. */
        final long dataBytes;
        /** The largest transaction that the server can read. */
        final int recordBytes;

        Limit(long dataBytes, int recordBytes) {
            this.dataBytes = dataBytes;
            this.recordBytes = recordBytes;
        }
    }

    private final QuorumPeer peer;
    private final Limit own = new Limit(HeapBudget.dataLimit() >> 10 << 10, recordLimit());
    private final Map<Long, Limit> others = new ConcurrentHashMap<>();
    private volatile long ownId;
    private volatile long refusedBytes;
    private volatile long refusedAt;

    VoterLimits(QuorumPeer peer) {
        this.peer = peer;
    }

    void setOwnId(long id) {
        ownId = id & SERVER_MASK;
    }

    private static int recordLimit() {
        long extra = Math.max(1024, Integer.getInteger("zookeeper.jute.maxbuffer.extrasize", BinaryInputArchive.maxBuffer));
        return (int) Math.min(BinaryInputArchive.maxBuffer + extra, Integer.MAX_VALUE);
    }

    /** A voter that is down keeps its last limit, and one that has reported none is ignored. */
    Limit smallest() {
        long data = own.dataBytes;
        int record = own.recordBytes;
        for (long voter : peer.getVotingView().keySet()) {
            Limit limit = others.getOrDefault(voter & SERVER_MASK, own);
            data = Math.min(data, limit.dataBytes);
            record = Math.min(record, limit.recordBytes);
        }
        return new Limit(data, record);
    }

    /** Returns all limits that this server knows, in the form of sessions. */
    Map<Long, Integer> pairs() {
        Map<Long, Limit> all = new HashMap<>(others);
        all.put(ownId, own);
        Map<Long, Integer> pairs = new HashMap<>();
        all.forEach((server, limit) -> pairs.put(MARKER | server << 32 | limit.dataBytes >> 10, limit.recordBytes));
        return pairs;
    }

    static byte[] encode(Map<Long, Integer> pairs) {
        ByteBuffer bytes = ByteBuffer.allocate(pairs.size() * PAIR_BYTES);
        pairs.forEach((key, value) -> bytes.putLong(key).putInt(value));
        return bytes.array();
    }

    static boolean isLimit(long session) {
        return session >> 48 == MARKER >> 48;
    }

    /** Takes what a follower knows of another voter only if the leader knows nothing. It reports whether the pair is the follower's own. */
    boolean fromFollower(long follower, long key, int value) {
        boolean direct = serverOf(key) == (follower & SERVER_MASK);
        if (direct || !others.containsKey(serverOf(key))) {
            put(key, value);
        }
        return direct;
    }

    void fromLeader(byte[] encoded) {
        for (ByteBuffer pairs = ByteBuffer.wrap(encoded); pairs.remaining() >= PAIR_BYTES;) {
            put(pairs.getLong(), pairs.getInt());
        }
    }

    private void put(long key, int value) {
        if (isLimit(key) && serverOf(key) != ownId) {
            others.put(serverOf(key), new Limit((key & 0xffffffffL) << 10, value));
        }
    }

    private static long serverOf(long key) {
        return key >> 32 & SERVER_MASK;
    }

    void refused(long growth) {
        refusedAt = System.nanoTime();
        refusedBytes = growth;
    }

    /** Returns the growth of the last request that did not fit, or 0 if that was more than a minute ago. */
    long refusedBytes() {
        return System.nanoTime() - refusedAt < REFUSAL_NANOS ? refusedBytes : 0;
    }
}
