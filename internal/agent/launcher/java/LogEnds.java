package dev.zkensemble.launcher;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.server.util.ZxidUtils;

/**
 * Where the logs of one tree must end. Zxids jump between epochs, so the files alone cannot show that the last records of an epoch were cut off.
 * SNAP and TRUNC replace the tree, and this with it.
 */
final class LogEnds {
    private final Map<Long, Long> beforeEpoch = new ConcurrentHashMap<>();
    private volatile long applied = -1;
    private volatile long loaded;

    /** Is called for each transaction that the tree applies, also while it is loaded. */
    void applied(long zxid) {
        if (ZxidUtils.getCounterFromZxid(zxid) == 1 && zxid > applied) {
            beforeEpoch.put(zxid, applied);
        }
        applied = zxid;
    }

    void setLoaded(long zxid) {
        loaded = zxid;
    }

    /** Returns the last zxid of the files from which the tree was loaded, or 0. */
    long loaded() {
        return loaded;
    }

    /** Returns the transaction before the first one of an epoch, or -1 if the tree has not applied both. */
    long before(long firstOfEpoch) {
        return beforeEpoch.getOrDefault(firstOfEpoch, -1L);
    }
}
