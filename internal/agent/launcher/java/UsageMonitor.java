package dev.zkensemble.launcher;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import org.apache.jute.BinaryInputArchive;
import org.apache.zookeeper.server.quorum.QuorumPeer;

/** Reports agentapi.TreeUsage. It only reads, in its own thread, so it adds no code to the processing of requests. */
final class UsageMonitor implements Runnable {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** The pause after a scan of the tree is this multiple of its CPU time. */
    private static final long PAUSE_FACTOR = 200;
    private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);
    /** The same as agentapi.NearLimit. */
    private static final double NEAR_LIMIT = 0.7;

    private final QuorumPeer peer;
    private LargestParents parents = new LargestParents();
    private String subtree = "";
    private long bytesAtSubtree;
    private String reported = "";
    private long pauseNanos = INTERVAL_NANOS;
    private long scannedZxid = -1;
    private long nextScan = System.nanoTime();

    private UsageMonitor(QuorumPeer peer) {
        this.peer = peer;
    }

    static void start(QuorumPeer peer) {
        Thread thread = new Thread(new UsageMonitor(peer), "UsageMonitor");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void run() {
        try {
            Internals server = new Internals(peer);
            while (true) {
                TimeUnit.NANOSECONDS.sleep(pauseNanos);
                measure(server);
            }
        } catch (Exception | LinkageError e) {
            System.err.println("The launcher cannot measure child lists, sequence counters and watches: " + e);
            report("failed");
        }
    }

    private void measure(Internals server) throws ReflectiveOperationException, IOException {
        if (!server.serves()) {
            return;
        }
        MeasuredTree tree = (MeasuredTree) server.tree();
        long zxid = tree.lastProcessedZxid;
        long bytes = tree.heapBytes();
        VoterLimits limits = ((ProtectedPeer) peer).limits();
        long limit = peer.getLearnerType() == QuorumPeer.LearnerType.PARTICIPANT ? limits.smallest().dataBytes : 0;
        long start = cpuNanos();
        boolean scanIsDue = zxid != scannedZxid && System.nanoTime() - nextScan >= 0;
        if (limit == 0 || bytes < NEAR_LIMIT * limit) {
            subtree = "";
        } else if (scanIsDue || subtree.isEmpty() || Math.abs(bytes - bytesAtSubtree) > limit / 16) {
            subtree = LargestSubtree.find(tree, subtree, server::serves);
            bytesAtSubtree = bytes;
        }
        if (scanIsDue) {
            // A server that stops serving may load another tree, and needs the memory of this one.
            LargestParents scanned = parents.rescan(tree, server::serves);
            if (scanned == null) {
                return;
            }
            parents = scanned;
            scannedZxid = zxid;
            nextScan = System.nanoTime() + Math.min((cpuNanos() - start) * PAUSE_FACTOR, MAX_PAUSE_NANOS);
        }
        long locked = cpuNanos();
        WatchEstimate watches = new WatchEstimate(tree);
        // It holds a lock that writes need, and a table that once was large stays slow to read.
        pauseNanos = Math.max(INTERVAL_NANOS, (cpuNanos() - locked) * PAUSE_FACTOR);
        report("{\"znodes\":" + tree.getNodeCount() + ",\"dataBytes\":" + tree.cachedApproximateDataSize()
                + ",\"connections\":" + server.connections().size() + ",\"maxBuffer\":" + BinaryInputArchive.maxBuffer
                + ",\"watches\":" + watches.count + ",\"watchBytes\":" + watches.bytes
                + ",\"heapBytes\":" + HeapBudget.HEAP + ",\"transactionBytes\":" + (((ProtectedPeer) peer).transactionBytes() >> 20 << 20)
                + ",\"data\":" + LargestParents.json(bytes, subtree) + ",\"dataLimit\":" + limit + ",\"refusing\":" + (bytes + limits.refusedBytes() > limit && limit > 0)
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
}
