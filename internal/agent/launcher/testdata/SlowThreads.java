package dev.zkensemble.launcher;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.SyncRequestProcessor;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.TxnLog;
import org.apache.zookeeper.server.quorum.LearnerZooKeeperServer;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeer.ServerState;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/**
 * Runs one server for each zoo.cfg in the arguments. Each case blocks a thread of one server by holding a lock,
 * makes that server leave the quorum, and compares it with the others after it has rejoined.
 */
final class SlowThreads {
    private static final List<QuorumPeer> PEERS = new ArrayList<>();

    private final String path;
    private final QuorumPeer peer;
    private final ZooKeeperServer server;
    private final ZooKeeperServer leader = inState(ServerState.LEADING).get(0).getActiveServer();
    private final ZooKeeper client = new ZooKeeper("127.0.0.1:" + leader.getClientPort(), 600_000, event -> {});
    private final long first;

    private SlowThreads(String fault, ServerState state) throws Exception {
        peer = inState(state).get(0);
        server = peer.getActiveServer();
        path = client.create("/" + fault + "-" + state, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        first = leader.getZxid();
        awaitAll(first);
    }

    public static void main(String[] args) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> {
            e.printStackTrace();
            System.exit(1);
        });
        for (String file : args) {
            start(file);
        }
        awaitServing();
        for (ServerState state : List.of(ServerState.FOLLOWING, ServerState.OBSERVING)) {
            new SlowThreads("commit", state).delayCommit();
            new SlowThreads("exit", state).stopLog();
        }
        new SlowThreads("log", ServerState.FOLLOWING).delayLog();
        new SlowThreads("commit", ServerState.LEADING).delayLeadersCommit();
        System.exit(0);
    }

    private static void start(String file) throws Exception {
        QuorumPeer started = new ProtectedPeer();
        PEERS.add(started);
        QuorumPeerConfig config = new QuorumPeerConfig();
        config.parse(file);
        QuorumPeerMain main = new QuorumPeerMain() {
            @Override
            protected QuorumPeer getQuorumPeer() {
                return started;
            }
        };
        new Thread(() -> {
            try {
                main.runFromConfig(config);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }).start();
        await(started::isAlive);
    }

    /** The commit thread could apply the first write after the server has applied both from its log. */
    private void delayCommit() throws Exception {
        synchronized (commitLock()) {
            proposeTwoWrites();
            leaveDuringCommit();
        }
        compare();
    }

    /** A leader also needs the commit lock to propose, so its followers acknowledge only after both proposals. */
    private void delayLeadersCommit() throws Exception {
        Semaphore held = new Semaphore(0);
        Semaphore released = new Semaphore(0);
        for (QuorumPeer follower : inState(ServerState.FOLLOWING)) {
            Object lock = logLock(follower);
            new Thread(() -> {
                synchronized (lock) {
                    held.release();
                    released.acquireUninterruptibly();
                }
            }).start();
        }
        held.acquire(2);
        proposeTwoWrites();
        synchronized (commitLock()) {
            released.release(2);
            leaveDuringCommit();
        }
        compare();
    }

    /** The log thread could write proposals that the server has meanwhile requested again. */
    private void delayLog() throws Exception {
        synchronized (logLock(peer)) {
            synchronized (logLock(inState(ServerState.FOLLOWING).get(1))) {
                proposeTwoWrites();
                await(() -> logThread().getState() == Thread.State.BLOCKED);
                leave();
            }
        }
        compare();
    }

    /** The log thread exits, as it does after an exception, and the server applies writes that it has not logged. */
    private void stopLog() throws Exception {
        logThread().shutdown();
        proposeTwoWrites();
        await(() -> server.getLastProcessedZxid() == first + 2);
        leave();
        compare();
    }

    private void proposeTwoWrites() throws Exception {
        for (int version = 0; version < 2; version++) {
            client.setData(path, new byte[0], version, (code, name, context, stat) -> {}, null);
        }
        await(() -> logged(inState(ServerState.LEADING).get(0)).contains(first + 2));
    }

    private void leaveDuringCommit() throws Exception {
        for (QuorumPeer each : PEERS) {
            await(() -> logged(each).contains(first + 2));
        }
        await(() -> Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals("CommitProcessor:" + server.getServerId()) && thread.getState() == Thread.State.BLOCKED));
        leave();
    }

    /** The pause lets a server proceed if it does not wait for the blocked thread. */
    private void leave() throws InterruptedException {
        server.getZooKeeperServerListener().notifyStopping("test", 0);
        Thread.sleep(1000);
    }

    private void compare() throws Exception {
        await(() -> peer.getActiveServer() != server);
        awaitServing();
        ZooKeeperServer current = inState(ServerState.LEADING).get(0).getActiveServer();
        long next = current.getZxid() + 1;
        current.closeSession(client.getSessionId());
        awaitAll(next);
        int version = peer.getActiveServer().getZKDatabase().statNode(path, null).getVersion();
        long records = logged(peer).stream().filter(zxid -> zxid == first + 1 || zxid == first + 2).count();
        System.out.println(path + ": version " + version + ", " + records + " logged");
    }

    private Object commitLock() throws ReflectiveOperationException {
        return Internals.field(ZooKeeperServer.class, "outstandingChanges").get(server);
    }

    private static Object logLock(QuorumPeer owner) throws ReflectiveOperationException {
        return Internals.field(FileTxnSnapLog.class, "txnLog").get(owner.getTxnFactory());
    }

    private SyncRequestProcessor logThread() throws ReflectiveOperationException {
        return (SyncRequestProcessor) Internals.field(LearnerZooKeeperServer.class, "syncProcessor").get(server);
    }

    private static List<Long> logged(QuorumPeer owner) {
        List<Long> zxids = new ArrayList<>();
        try (TxnLog.TxnIterator log = owner.getTxnFactory().readTxnLog(0)) {
            for (boolean more = log.getHeader() != null; more; more = log.next()) {
                zxids.add(log.getHeader().getZxid());
            }
        } catch (IOException e) {
            return List.of(); // the server is writing a header or a record
        }
        return zxids;
    }

    private static List<QuorumPeer> inState(ServerState state) {
        List<QuorumPeer> found = new ArrayList<>(PEERS);
        found.removeIf(each -> each.getPeerState() != state);
        return found;
    }

    private static void awaitServing() throws Exception {
        await(() -> PEERS.stream().map(QuorumPeer::getActiveServer).allMatch(each -> each != null && each.isRunning()));
    }

    private static void awaitAll(long zxid) throws Exception {
        for (QuorumPeer each : PEERS) {
            await(() -> logged(each).contains(zxid) && each.getActiveServer().getLastProcessedZxid() >= zxid);
        }
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        for (int attempt = 0; !condition.call(); attempt++) {
            if (attempt == 3000) {
                throw new IllegalStateException("The condition was not met within a minute");
            }
            Thread.sleep(20);
        }
    }
}
