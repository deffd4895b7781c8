package dev.zkensemble.launcher;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.net.Socket;
import java.net.SocketOption;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.zookeeper.server.quorum.QuorumCnxManager;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.UnifiedServerSocket.UnifiedSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the election connections usable. They are idle between elections, so firewalls forget them, and
 * ZooKeeper never replaces one that looks open. See docs/design/health.md.
 */
final class ElectionConnections implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionConnections.class);
    private static final int MIN_ELECTION_SECONDS = 10;
    private static final int MAX_ELECTION_SECONDS = 80;

    private final QuorumPeer peer;
    private final ElectionPort port;
    private final Set<Object> configured = Collections.newSetFromMap(new WeakHashMap<>());
    private String lastError;
    private int electionSeconds;
    private int allowedSeconds = MIN_ELECTION_SECONDS;

    private ElectionConnections(QuorumPeer peer, ElectionPort port) {
        this.peer = peer;
        this.port = port;
    }

    static void maintain(QuorumPeer peer, ElectionPort port) {
        Thread thread = new Thread(new ElectionConnections(peer, port), "ElectionConnections");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void run() {
        try {
            while (true) {
                Thread.sleep(1000);
                QuorumCnxManager connections = peer.getQuorumCnxManager();
                if (connections != null) {
                    port.reopenIfClosed();
                    enableKeepAlive(connections);
                    closeAfterFailedElection(connections);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The server connects again with its next vote. The time doubles, so that a slow election can end. */
    private void closeAfterFailedElection(QuorumCnxManager connections) {
        if (peer.getPeerState() != QuorumPeer.ServerState.LOOKING) {
            electionSeconds = 0;
            allowedSeconds = MIN_ELECTION_SECONDS;
        } else if (++electionSeconds >= allowedSeconds) {
            LOG.info("No leader was elected in {} s; reopening the election connections", electionSeconds);
            connections.softHalt();
            electionSeconds = 0;
            allowedSeconds = Math.min(2 * allowedSeconds, MAX_ELECTION_SECONDS);
        }
    }

    /** ZooKeeper's tcpKeepAlive would use the kernel's default of two hours. */
    private void enableKeepAlive(QuorumCnxManager connections) {
        try {
            for (Object sender : ((Map<?, ?>) field(connections, "senderWorkerMap")).values()) {
                if (configured.add(sender)) {
                    enableKeepAlive((Socket) field(sender, "sock"));
                }
            }
        } catch (ReflectiveOperationException | RuntimeException e) {
            warn(e);
        }
    }

    /** A failure affects only this connection. */
    private void enableKeepAlive(Socket connection) {
        try {
            Socket socket = unwrap(connection);
            setOption(socket, "TCP_KEEPIDLE", 10);
            setOption(socket, "TCP_KEEPINTERVAL", 5);
            setOption(socket, "TCP_KEEPCOUNT", 3);
            socket.setKeepAlive(true);
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            if (!connection.isClosed()) {
                warn(e instanceof InvocationTargetException ? e.getCause() : e);
            }
        }
    }

    /** A server with quorum TLS accepts connections as UnifiedSockets, which do not forward setOption. */
    private static Socket unwrap(Socket socket) throws IOException, ReflectiveOperationException {
        if (!(socket instanceof UnifiedSocket)) {
            return socket;
        }
        UnifiedSocket unified = (UnifiedSocket) socket;
        return unified.isSecureSocket() ? unified.getSslSocket() : (Socket) field(unified, "prependableSocket");
    }

    /** A JVM that lacks the options fails alike for every connection, so a repeated error is logged once. */
    private void warn(Throwable cause) {
        if (!cause.toString().equals(lastError)) {
            lastError = cause.toString();
            LOG.warn("An election connection has no TCP keepalive: {}", lastError);
        }
    }

    /** Java 8, for which this class is compiled, lacks these options. */
    private static void setOption(Socket socket, String name, int value) throws ReflectiveOperationException {
        Object option = Class.forName("jdk.net.ExtendedSocketOptions").getField(name).get(null);
        Socket.class.getMethod("setOption", SocketOption.class, Object.class).invoke(socket, option, value);
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
