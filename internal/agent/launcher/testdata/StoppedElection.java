package dev.zkensemble.launcher;

import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig.ConfigException;
import org.apache.zookeeper.server.quorum.flexible.QuorumMaj;

/**
 * Sends a newer configuration to a single voter just as its election ends. With the launcher, it then stops the election of the
 * serving voter. The arguments are a folder, "launcher" or "plain", and the lines of the voter and of a new observer.
 */
final class StoppedElection {
    private StoppedElection() {}

    /** Fixes the order of the two threads, and changes no result. */
    private static final class Schedule extends QuorumMaj {
        private final QuorumPeer peer;
        private final String newer;
        private volatile Socket sender;
        private volatile boolean received;

        Schedule(Properties servers, QuorumPeer peer, String newer) throws ConfigException {
            super(servers);
            this.peer = peer;
            this.newer = newer;
        }

        /** The peer's thread calls this when it has counted the last vote. */
        @Override
        public boolean containsQuorum(Set<Long> votes) {
            if (sender == null) {
                send();
                await(() -> received);
            }
            return super.containsQuorum(votes);
        }

        /** The receiver calls this with the peer's lock, which it also holds during DNS lookups and while it writes the configuration. */
        @Override
        public long getVersion() {
            if (sender != null && !received && Thread.currentThread().getName().startsWith("WorkerReceiver")) {
                received = true;
                await(() -> peer.getState() == Thread.State.BLOCKED);
            }
            return super.getVersion();
        }

        private void send() {
            byte[] config = newer.getBytes(StandardCharsets.UTF_8);
            try {
                await(() -> listens(peer));
                sender = connect(peer);
                DataOutputStream out = new DataOutputStream(sender.getOutputStream());
                out.writeLong(2); // the sender's ID
                out.writeInt(44 + config.length);
                out.write(new byte[36]); // an empty vote
                out.writeInt(2); // the format
                out.writeInt(config.length);
                out.write(config);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    public static void main(String[] args) throws Exception {
        QuorumPeerConfig.setReconfigEnabled(true);
        QuorumPeerConfig.setStandaloneEnabled(false);
        QuorumPeer peer = args[1].equals("launcher") ? new ProtectedPeer() : new QuorumPeer();
        Properties servers = new Properties();
        servers.setProperty("server.1", args[2]);
        peer.setTxnFactory(new FileTxnSnapLog(new File(args[0]), new File(args[0])));
        peer.setZKDatabase(new ZKDatabase(peer.getTxnFactory()));
        peer.setMyid(1);
        peer.setElectionType(3);
        peer.setTickTime(1000);
        peer.setInitLimit(20);
        peer.setSyncLimit(10);
        peer.setQuorumVerifier(new Schedule(servers, peer, "server.1=" + args[2] + "\nserver.2=" + args[3] + "\nversion=1"), false);
        peer.setCnxnFactory(ServerCnxnFactory.createFactory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10));
        peer.initialize();
        peer.start();
        await(() -> peer.getZabState() == QuorumPeer.ZabState.BROADCAST);
        System.out.println("serves with the leader " + peer.getCurrentVote().getId() + ", listens: " + listens(peer));
        if (peer instanceof ProtectedPeer) {
            Object leader = peer.leader;
            synchronized (peer) {
                peer.getElectionAlg().shutdown();
            }
            await(() -> listens(peer));
            System.out.println("listens again, and still leads: " + (peer.leader == leader));
        }
        Runtime.getRuntime().halt(0);
    }

    private static Socket connect(QuorumPeer peer) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), peer.getElectionAddress().getOne().getPort());
    }

    private static boolean listens(QuorumPeer peer) {
        try (Socket socket = connect(peer)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private static void await(BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > TimeUnit.MINUTES.toNanos(1)) {
                new IllegalStateException("timed out").printStackTrace();
                Runtime.getRuntime().halt(1);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }
}
