package dev.zkensemble.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.MessageDigest;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the agent's queries on a loopback port, because Java 8 has no Unix sockets. Sidecars and port
 * forwarding can reach that port, so a request starts with a token from the agent's private directory.
 */
final class QueryListener implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(QueryListener.class);
    /** The sum of maxQueries in query.go and maxChecksumScans in checksums.go. */
    private static final int THREADS = 5;
    private static final int REQUEST_TIMEOUT_MILLIS = 5000;

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));
    private final String token = UUID.randomUUID().toString();
    private final QuorumPeer peer;

    private QueryListener(QuorumPeer peer) throws IOException {
        this.peer = peer;
    }

    /** A failure does not stop the server. */
    static void start(QuorumPeer peer) {
        try {
            QueryListener queries = new QueryListener(peer);
            for (int i = 0; i < THREADS; i++) {
                Thread thread = new Thread(queries, "AgentQueries-" + i);
                thread.setDaemon(true);
                thread.start();
            }
            Report.QUERIES.write(queries.listener.getLocalPort() + " " + queries.token);
            WriteRecorder.start(new Internals(peer));
        } catch (Exception | LinkageError e) {
            LOG.warn("Load statistics are disabled", e);
        }
    }

    @Override
    public void run() {
        while (true) {
            try (Socket socket = listener.accept()) {
                serve(socket);
            } catch (IOException | RuntimeException e) {
                LOG.debug("A query failed", e);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100)); // accept fails at once without file descriptors
            }
        }
    }

    private void serve(Socket socket) throws IOException {
        socket.setSoTimeout(REQUEST_TIMEOUT_MILLIS);
        byte[] presented = new byte[token.length()];
        new DataInputStream(socket.getInputStream()).readFully(presented);
        if (MessageDigest.isEqual(presented, token.getBytes(UTF_8))) {
            String[] words = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine().trim().split(" ");
            if (words[0].equals("checksums")) {
                Checksums.answer(peer, words, new DataOutputStream(new BufferedOutputStream(socket.getOutputStream())));
                return;
            }
            new Queries(socket, new BufferedWriter(new OutputStreamWriter(socket.getOutputStream(), UTF_8)))
                    .answer(words[0], Integer.parseInt(words[1]), Integer.parseInt(words[2]));
        }
    }
}
