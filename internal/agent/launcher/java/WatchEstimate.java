package dev.zkensemble.launcher;

import java.util.Map;
import java.util.Set;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.util.BitHashSet;
import org.apache.zookeeper.server.watch.WatchManager;
import org.apache.zookeeper.server.watch.WatchManagerOptimized;

/** Estimates the watches of a tree and their heap. It finds none in a custom watch manager. */
final class WatchEstimate {
    /** Requests wait while a table is read, so the size of a larger one is extrapolated. */
    private static final int MAX_PATHS = 10_000;
    /** A table entry and a set of watchers. */
    private static final int PATH_OVERHEAD = 136;
    /** Two table entries and a string. */
    private static final int WATCH_OVERHEAD = 116;

    long count;
    long bytes;

    WatchEstimate(DataTree tree) throws ReflectiveOperationException {
        for (String name : new String[] {"dataWatches", "childWatches"}) {
            Object manager = Internals.field(DataTree.class, name).get(tree);
            if (manager instanceof WatchManager) {
                synchronized (manager) {
                    add((Map<?, ?>) Internals.field(WatchManager.class, "watchTable").get(manager));
                }
            } else if (manager instanceof WatchManagerOptimized) { // its table is concurrent
                add((Map<?, ?>) Internals.field(WatchManagerOptimized.class, "pathWatches").get(manager));
            }
        }
    }

    private void add(Map<?, ?> watchersByPath) {
        long paths = 0;
        long watches = 0;
        long size = 0;
        for (Map.Entry<?, ?> entry : watchersByPath.entrySet()) {
            // The default manager keeps a copy of the path for each watch, and the optimized one a bit.
            boolean optimized = entry.getValue() instanceof BitHashSet;
            long watchers = optimized ? ((BitHashSet) entry.getValue()).size() : ((Set<?>) entry.getValue()).size();
            watches += watchers;
            size += PATH_OVERHEAD + (optimized ? 1 : watchers) * (WATCH_OVERHEAD + entry.getKey().toString().length());
            if (++paths == MAX_PATHS) {
                break;
            }
        }
        if (paths > 0) {
            count += watches * watchersByPath.size() / paths;
            bytes += size * watchersByPath.size() / paths;
        }
    }
}
