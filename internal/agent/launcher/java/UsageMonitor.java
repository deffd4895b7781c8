package dev.zkensemble.launcher;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.jute.BinaryInputArchive;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.quorum.QuorumPeer;

/** Reports agentapi.TreeUsage. It only reads, in its own thread, so it adds no code to the processing of requests. */
final class UsageMonitor implements Runnable {
    private static final long INTERVAL_SECONDS = 2;
    /** The pause after a scan of the tree is this multiple of its CPU time. */
    private static final long PAUSE_FACTOR = 200;
    private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Supplier<QuorumPeer> peer;
    private LargestParents parents = new LargestParents();
    private String reported = "";
    private long scannedZxid = -1;
    private long nextScan = System.nanoTime();

    private UsageMonitor(Supplier<QuorumPeer> peer) {
        this.peer = peer;
    }

    /** The supplier returns null until there is a peer. */
    static void start(Supplier<QuorumPeer> peer) {
        Thread thread = new Thread(new UsageMonitor(peer), "UsageMonitor");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void run() {
        try {
            while (true) {
                TimeUnit.SECONDS.sleep(INTERVAL_SECONDS);
                measure();
            }
        } catch (Exception | LinkageError e) {
            System.err.println("The launcher cannot measure child lists, sequence counters and watches: " + e);
            report("{}");
        }
    }

    private void measure() throws ReflectiveOperationException {
        QuorumPeer current = peer.get();
        ZooKeeperServer server = current != null && serves(current) ? current.getActiveServer() : null;
        if (server == null) {
            return;
        }
        DataTree tree = server.getZKDatabase().getDataTree();
        long zxid = tree.lastProcessedZxid;
        if (zxid != scannedZxid && System.nanoTime() - nextScan >= 0) {
            long start = cpuNanos();
            // A server that stops serving may load another tree, and needs the memory of this one.
            LargestParents scanned = parents.rescan(tree, () -> serves(current));
            if (scanned == null) {
                return;
            }
            parents = scanned;
            scannedZxid = zxid;
            nextScan = System.nanoTime() + Math.min((cpuNanos() - start) * PAUSE_FACTOR, MAX_PAUSE_NANOS);
        }
        WatchEstimate watches = new WatchEstimate(tree);
        report("{\"znodes\":" + tree.getNodeCount() + ",\"dataBytes\":" + tree.cachedApproximateDataSize()
                + ",\"connections\":" + server.getNumAliveConnections() + ",\"maxBuffer\":" + BinaryInputArchive.maxBuffer
                + ",\"watches\":" + watches.count + ",\"watchBytes\":" + watches.bytes
                + ",\"childList\":" + parents.childList.json() + ",\"counter\":" + parents.counter.json() + "}");
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private void report(String json) {
        if (!json.equals(reported)) {
            Report.USAGE.write(json);
            reported = json;
        }
    }

    private static boolean serves(QuorumPeer peer) {
        return peer.getZabState() == QuorumPeer.ZabState.BROADCAST;
    }

    /** Reads a private field. ZooKeeper's public methods would copy whole tables. */
    static Object field(Class<?> type, Object instance, String name) throws ReflectiveOperationException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(instance);
    }
}
