package dev.zkensemble.launcher;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.quorum.QuorumPeer;

/** Decides when a connection may read a large request. Until then the request stays in the socket, and uses no heap. */
final class LargeRequests {
    /** After this time, a client that is still sending no longer delays the others. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** One request, from the arrival of its length until the server has read it. */
    final class Ticket {
        private final int size;
        private final Runnable resume;
        private long admittedAt;
        private volatile boolean admitted;

        private Ticket(int size, Runnable resume) {
            this.size = size;
            this.resume = resume;
        }

        boolean isAdmitted() {
            return admitted;
        }

        /** Is called when the request was passed to the server, or its connection has closed. */
        void release() {
            synchronized (LargeRequests.this) {
                (admitted ? receiving : waiting).remove(this);
            }
        }
    }

    private final QuorumPeer peer;
    private final Deque<Ticket> waiting = new ArrayDeque<>();
    private final List<Ticket> receiving = new ArrayList<>();
    private volatile ZooKeeperServer server;
    private volatile int members = 1;

    LargeRequests(QuorumPeer peer) {
        this.peer = peer;
    }

    void start() {
        Thread thread = new Thread(this::admitInOrder, "LargeRequests");
        thread.setDaemon(true);
        thread.start();
    }

    /** Makes the server of a new role count the bytes of its large requests. It rejects some only if the user has configured that. */
    void setServer(ZooKeeperServer next) {
        if (next != null && next.getLargeRequestThreshold() < 0) {
            next.setLargeRequestThreshold(HeapBudget.LARGE);
            next.setLargeRequestMaxBytes(Integer.MAX_VALUE);
        }
        if (peer.getQuorumVerifier() != null) {
            members = Math.max(1, peer.getView().size());
        }
        server = next;
    }

    /** If the request is not admitted at once, another thread runs resume when it is. */
    synchronized Ticket enter(int size, Runnable resume) {
        Ticket ticket = new Ticket(size, resume);
        if (!waiting.isEmpty() || !tryAdmit(ticket)) {
            waiting.add(ticket);
            notifyAll();
        }
        return ticket;
    }

    private void admitInOrder() {
        try {
            while (true) {
                awaitAdmission().resume.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Polls while a request waits, because the server does not announce that it has finished one. */
    private synchronized Ticket awaitAdmission() throws InterruptedException {
        while (waiting.isEmpty() || !tryAdmit(waiting.element())) {
            wait(waiting.isEmpty() ? 0 : 1);
        }
        return waiting.remove();
    }

    /** The last admitted request may exceed a limit, so that a request of any size can proceed. */
    private boolean tryAdmit(Ticket ticket) {
        long now = System.nanoTime();
        long active = inProcess();
        long slow = 0;
        for (Ticket other : receiving) {
            if (now - other.admittedAt < SLOW_NANOS) {
                active += other.size;
            } else {
                slow += other.size;
            }
        }
        if (active >= HeapBudget.requests() / members || slow >= HeapBudget.slowRequests()) {
            return false;
        }
        ticket.admittedAt = now;
        ticket.admitted = true;
        return receiving.add(ticket);
    }

    /** ZooKeeper does not subtract some requests that it drops, so its count is ignored while it is idle. */
    private long inProcess() {
        ZooKeeperServer current = server;
        return current == null || current.getInProcess() + current.getInflight() <= 0 ? 0 : current.getLargeRequestBytes();
    }

    synchronized long bytes() {
        return inProcess() + receiving.stream().mapToLong(ticket -> ticket.size).sum();
    }
}
