package dev.zkensemble.launcher;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.watch.WatchManager;
import org.apache.zookeeper.server.watch.WatcherMode;

/** Counts a connection's watches. Every write needs the watch manager's lock, so their modes are taken from a sample. */
final class WatchCounter {
    private static final int MAX_SAMPLE = 1024;

    static final class Count {
        long standard, persistent;
    }

    private final WatchManager manager;
    /** The values are sets of paths, or since 3.9 maps from paths to WatchStats. */
    private final Map<?, ?> byWatcher;
    /** Null since 3.9. */
    private Object modeManager;
    private Method modeQuery;

    /** Throws ClassCastException if the server uses another watch manager. */
    WatchCounter(DataTree tree, String field) throws ReflectiveOperationException {
        manager = (WatchManager) Internals.field(DataTree.class, field).get(tree);
        byWatcher = (Map<?, ?>) Internals.field(WatchManager.class, "watch2Paths").get(manager);
        try {
            modeManager = Internals.field(WatchManager.class, "watcherModeManager").get(manager);
            modeQuery = modeManager.getClass().getDeclaredMethod("getWatcherMode", Watcher.class, String.class);
        } catch (NoSuchFieldException e) {
            modeQuery = Class.forName("org.apache.zookeeper.server.watch.WatchStats").getMethod("hasMode", WatcherMode.class);
        }
        modeQuery.setAccessible(true);
    }

    Count count(Watcher watcher) throws ReflectiveOperationException {
        Count count = new Count();
        List<Object> sample = new ArrayList<>();
        long total = takeSample(watcher, sample);
        if (total == 0) {
            return count;
        }
        for (Object watch : sample) {
            if (hasMode(watcher, watch, WatcherMode.STANDARD)) {
                count.standard++;
            }
            if (hasMode(watcher, watch, WatcherMode.PERSISTENT) || hasMode(watcher, watch, WatcherMode.PERSISTENT_RECURSIVE)) {
                count.persistent++;
            }
        }
        count.standard = count.standard * total / sample.size();
        count.persistent = count.persistent * total / sample.size();
        return count;
    }

    /** Returns the number of watched paths. */
    private int takeSample(Watcher watcher, List<Object> sample) {
        synchronized (manager) {
            Object entry = byWatcher.get(watcher);
            if (entry == null) {
                return 0;
            }
            Collection<?> watches = entry instanceof Map ? ((Map<?, ?>) entry).values() : (Collection<?>) entry;
            for (Iterator<?> i = watches.iterator(); i.hasNext() && sample.size() < MAX_SAMPLE; ) {
                sample.add(i.next());
            }
            return watches.size();
        }
    }

    /** Needs no lock: WatchStats is immutable, and the mode manager has a concurrent map. */
    private boolean hasMode(Watcher watcher, Object watch, WatcherMode mode) throws ReflectiveOperationException {
        return modeManager == null ? (Boolean) modeQuery.invoke(watch, mode) : modeQuery.invoke(modeManager, watcher, watch) == mode;
    }
}
