package dev.zkensemble.launcher;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.ResponseCache;

/** A cache that bounds the bytes of its large responses. ZooKeeper's keeps 400 of any size, also of deleted znodes. */
final class BoundedResponses extends ResponseCache {
    /** No znode has this stat, and ZooKeeper removes an entry that is requested with another stat than its own. */
    private static final Stat OUTDATED = new Stat(-1, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1);

    /** By path, the oldest first. It can still have responses that ZooKeeper has evicted. */
    private final Map<String, Integer> sizes = new LinkedHashMap<>();
    private long bytes;

    BoundedResponses(int count, String name) {
        super(count, name);
    }

    @Override
    public void put(String path, byte[] data, Stat stat) {
        super.put(path, data, stat);
        if (path.length() + data.length > HeapBudget.LARGE) {
            addLarge(path, path.length() + data.length);
        }
    }

    private synchronized void addLarge(String path, int size) {
        Integer earlier = sizes.remove(path);
        bytes += size - (earlier == null ? 0 : earlier);
        for (Iterator<Map.Entry<String, Integer>> all = sizes.entrySet().iterator(); bytes > HeapBudget.responses() && all.hasNext(); all.remove()) {
            Map.Entry<String, Integer> oldest = all.next();
            get(oldest.getKey(), OUTDATED);
            bytes -= oldest.getValue();
        }
        sizes.put(path, size);
    }
}
