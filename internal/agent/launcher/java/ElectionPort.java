package dev.zkensemble.launcher;

import java.lang.reflect.Field;
import org.apache.zookeeper.server.quorum.QuorumCnxManager;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the election port open. ZooKeeper can close it for good, and keep serving. See docs/design/health.md. */
final class ElectionPort {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionPort.class);

    private final Field restartPending;
    private final Field halted;
    private final Field onBindError;
    private final QuorumPeer peer;
    /** The thread that runs the last listener that had ended, or null. */
    private Thread reopened;

    ElectionPort(QuorumPeer peer) {
        this.peer = peer;
        try {
            restartPending = Internals.field(QuorumPeer.class, "shuttingDownLE");
            halted = Internals.field(QuorumCnxManager.class, "shutdown");
            onBindError = Internals.field(QuorumCnxManager.Listener.class, "socketBindErrorHandler");
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException("Cannot keep the election port open", e);
        }
    }

    /**
     * Discards the result of an election that was stopped for a newer configuration just before it ended. ZooKeeper starts
     * the next one, and with it the port, only while it looks for a leader. The result can also name the leader -1.
     */
    void electionEnded() {
        synchronized (peer) {
            if (isSet(restartPending, peer) && peer.getPeerState() != QuorumPeer.ServerState.LOOKING) {
                LOG.info("The election was stopped for a newer configuration, so it is repeated");
                peer.setPeerState(QuorumPeer.ServerState.LOOKING);
            }
        }
    }

    /** ZooKeeper holds the peer's lock whenever it stops or replaces the listener on purpose. */
    void reopenIfClosed() {
        synchronized (peer) {
            QuorumCnxManager connections = peer.getQuorumCnxManager();
            if (!peer.isRunning() || connections.listener.getState() != Thread.State.TERMINATED) {
                return;
            }
            try {
                if (!isSet(halted, connections)) {
                    listenAgain(connections.listener);
                } else if (peer.getZabState() == QuorumPeer.ZabState.BROADCAST) {
                    LOG.warn("The election was stopped and not started again; reopening the election port");
                    peer.restartLeaderElection(null, null); // as after a reconfig, which keeps the role
                    keepRunningAfterBindError(peer.getQuorumCnxManager().listener);
                }
            } catch (IllegalAccessException | RuntimeException e) {
                LOG.warn("Cannot reopen the election port", e);
            }
        }
    }

    /** Keeps the open connections and the votes. Stopping the election still closes the port, because the listener is the same. */
    private void listenAgain(QuorumCnxManager.Listener listener) throws IllegalAccessException {
        if (reopened == null || !reopened.isAlive()) {
            LOG.warn("The election listener has ended; reopening the election port");
            keepRunningAfterBindError(listener);
            reopened = new Thread(listener::run, "ElectionPort");
            reopened.setDaemon(true);
            reopened.start();
        }
    }

    /** ZooKeeper would exit, although the quorum may depend on this server. The operator restarts it when that is safe. */
    private void keepRunningAfterBindError(QuorumCnxManager.Listener listener) throws IllegalAccessException {
        onBindError.set(listener, (Runnable) () -> LOG.warn("Cannot reopen the election port"));
    }

    private static boolean isSet(Field flag, Object owner) {
        try {
            return flag.getBoolean(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
