package dev.zkensemble.launcher;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.RequestProcessor;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a transaction into an error if a voter could not hold its data, or could not read it or the end of its session.
 * It runs in the leader's one thread that prepares requests, before the proposal. See docs/design/full.md.
 */
final class GrowthLimit implements RequestProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(GrowthLimit.class);
    /** Every client knows this code, none retries it, and ZooKeeper itself never sends it. */
    private static final Code REFUSED = Code.APIERROR;
    /** The largest growth that can use a reserve. */
    private static final long SMALL = 8 << 10;
    /** The reserves are the limit divided by these. The operator writes as the superuser. */
    private static final int LOCK_RESERVE = 64;
    private static final int SUPERUSER_RESERVE = 512;
    /** The header, the length of the list and the digest of the transaction that closes a session. */
    private static final long CLOSE_OVERHEAD = TransactionSize.OVERHEAD + Integer.BYTES;
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The ACL check can throw no other type. */
    private static final class AclsTooLarge extends NoAuthException {
        private static final long serialVersionUID = 1;

        @Override
        public Code code() {
            return REFUSED;
        }
    }

    private final ZooKeeperServer server;
    private final VoterLimits limits;
    private final LocalBacklog backlog;
    private final RequestProcessor next;

    /** The accepted transactions that the tree has not applied, and four summaries of them. */
    private final Deque<Growth> pending = new ArrayDeque<>();
    private final Map<String, Growth> lastWrites = new HashMap<>();
    private final Map<Long, Long> pendingCloseBytes = new HashMap<>();
    private final Map<Long, Long> pendingLockBytes = new HashMap<>();
    private long pendingBytes;

    /** What the superuser has added since the data last had room. */
    private long superuserBytes;
    /** The size of the ACLs of the request that is being prepared. */
    private long aclBytes;
    private boolean aclsRefused;
    private long nextLog = System.nanoTime();

    GrowthLimit(ZooKeeperServer server, VoterLimits limits, LocalBacklog backlog, RequestProcessor next) {
        this.server = server;
        this.limits = limits;
        this.backlog = backlog;
        this.next = next;
    }

    /** Is called for each new ACL of a request, so that a multi fails before its whole transaction is in the heap. */
    void addAcl(List<ACL> acl) throws NoAuthException {
        aclBytes += TransactionSize.of(acl);
        long limit = HeapBudget.requestAcls();
        if (aclBytes > limit) {
            warn("Refusing a request, because its ACLs need at least {} KiB, and the heap allows {} KiB. Split it, or raise the memory", aclBytes >> 10, limit >> 10);
            aclsRefused = true;
            throw new AclsTooLarge();
        }
    }

    @Override
    public void processRequest(Request request) throws RequestProcessorException {
        aclBytes = 0;
        if (aclsRefused) {
            aclsRefused = false;
            Refusal.apply(server, request, 0, REFUSED); // ZooKeeper would propose a multi with the operations before the failed one
        } else if (request.getHdr() != null && request.type != OpCode.reconfig) {
            try {
                check(request, (MeasuredTree) server.getZKDatabase().getDataTree());
            } catch (IOException e) {
                throw new RequestProcessorException("Cannot decode a prepared multi", e);
            }
        }
        next.processRequest(request);
        try {
            backlog.awaitRoom(); // before the next request is prepared, because the limit leaves room to close only one session
        } catch (IOException e) {
            throw new RequestProcessorException(e.getMessage(), e);
        }
    }

    @Override
    public void shutdown() {
        next.shutdown();
    }

    private void check(Request request, MeasuredTree tree) throws IOException {
        while (!pending.isEmpty() && pending.element().zxid <= tree.lastProcessedZxid) {
            count(pending.remove(), -1);
        }
        long recordLimit = limits.smallest().recordBytes;
        if (request.type != OpCode.closeSession && TransactionSize.exceeds(request.getTxn(), recordLimit)) {
            warn("Refusing a request of session 0x{}, because its transaction would exceed the record limit of {} bytes."
                    + " Split it, or raise jute.maxbuffer.extrasize", Long.toHexString(request.sessionId), recordLimit);
            Refusal.apply(server, request, 0, REFUSED);
            return;
        }
        Growth growth = new Growth(tree, lastWrites, request.getHdr(), request.getTxn());
        if (sessionCanClose(growth, tree, recordLimit) && fits(growth, tree, request)) {
            pending.add(growth);
            count(growth, 1);
        } else {
            Refusal.apply(server, request, growth.firstGrowing, REFUSED);
        }
    }

    /** Adds a pending transaction if the sign is 1, and removes it if it is -1. */
    private void count(Growth growth, int sign) {
        pendingBytes += sign * growth.heapBytes();
        addTo(pendingCloseBytes, growth.session, sign * growth.closeRecordBytes);
        addTo(pendingLockBytes, growth.session, growth.lockBytes > 0 ? sign * growth.heapBytes() : 0);
        for (String path : growth.written.keySet()) {
            if (sign > 0) {
                lastWrites.put(path, growth);
            } else {
                lastWrites.remove(path, growth);
            }
        }
    }

    private static void addTo(Map<Long, Long> sums, long session, long bytes) {
        if (bytes != 0) {
            sums.merge(session, bytes, (sum, change) -> sum + change == 0 ? null : sum + change);
        }
    }

    private boolean sessionCanClose(Growth growth, MeasuredTree tree, long limit) {
        if (growth.closeRecordBytes == 0) {
            return true;
        }
        long stored = tree.ephemerals().recordBytes(growth.session) + pendingCloseBytes.getOrDefault(growth.session, 0L);
        if (CLOSE_OVERHEAD + stored + growth.closeRecordBytes <= limit) {
            return true;
        }
        warn("Refusing an ephemeral znode, because the paths of session 0x{} would exceed the record limit of {} bytes."
                + " Use more sessions, or raise jute.maxbuffer.extrasize", Long.toHexString(growth.session), limit);
        return false;
    }

    private boolean fits(Growth growth, MeasuredTree tree, Request request) {
        // Otherwise a multi could replace locks from the reserve with persistent znodes, again and again.
        if (growth.bytes <= 0 && growth.bytes <= growth.lockBytes) {
            return true;
        }
        long limit = limits.smallest().dataBytes;
        long added = pendingBytes + growth.heapBytes();
        if (tree.heapBytes() + added <= limit) {
            superuserBytes = 0;
            return true;
        }
        if (growth.bytes <= SMALL && (fitsAsLock(growth, tree, limit) || takeSuperuserReserve(growth, request, limit))) {
            return true;
        }
        limits.refused(growth.heapBytes());
        warn("Refusing requests that grow the data, because it needs {} MiB of heap, and the smallest voter allows {} MiB."
                + " Delete znodes, or raise the memory", tree.heapBytes() + added >> 20, limit >> 20);
        return false;
    }

    private boolean fitsAsLock(Growth growth, MeasuredTree tree, long limit) {
        long reserve = limit / LOCK_RESERVE;
        // A client that leaks ephemeral znodes, or the containers for its refused znodes, must leave room for the locks of others.
        long own = tree.ephemerals().heapBytes(growth.session) + pendingLockBytes.getOrDefault(growth.session, 0L);
        if (growth.bytes > growth.lockBytes || own > reserve * 3 / 8) {
            return false;
        }
        long used = tree.heapBytes() - limit;
        if (!growth.addsAcl) {
            // Other data can be far above the limit after an upgrade, a restore or a reduction of memory.
            used = Math.min(used, tree.lockBytes());
        }
        return used + pendingBytes + growth.heapBytes() <= (growth.growsUnowned ? reserve / 2 : reserve);
    }

    private boolean takeSuperuserReserve(Growth growth, Request request, long limit) {
        if (!new Caller(server, request).isSuperuser() || superuserBytes > limit / SUPERUSER_RESERVE) {
            return false;
        }
        superuserBytes += growth.bytes - Math.min(0, growth.lockBytes);
        return true;
    }

    private void warn(String format, Object first, Object second) {
        if (System.nanoTime() - nextLog >= 0) {
            nextLog = System.nanoTime() + LOG_INTERVAL_NANOS;
            LOG.warn(format, first, second);
        }
    }
}
