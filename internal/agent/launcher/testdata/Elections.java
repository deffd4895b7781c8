package dev.zkensemble.launcher;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.Util;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.TxnHeader;

/** Elects a server after each history in the arguments, and prints what it wrote and what a restart loads. */
final class Elections {
    private final File folder;
    private final FileTxnSnapLog files;
    private final TrackedDatabase database;
    private final ProtectedPeer peer = new ProtectedPeer();
    private long zxid = 1L << 32;

    private Elections(Path parent) throws IOException {
        folder = Files.createTempDirectory(parent, "data").toFile();
        files = new FileTxnSnapLog(folder, folder);
        System.setProperty("zkensemble.launcher.omitElectionSnapshot", "true");
        System.setProperty("zkensemble.launcher.reports", parent.toString());
        peer.setTxnFactory(files);
        peer.setZKDatabase(null);
        database = (TrackedDatabase) databaseOf(peer);
        database.loadDataBase();
    }

    private static Object databaseOf(QuorumPeer peer) throws IOException {
        try {
            Field field = QuorumPeer.class.getDeclaredField("zkDb");
            field.setAccessible(true);
            return field.get(peer);
        } catch (ReflectiveOperationException e) {
            throw new IOException(e);
        }
    }

    public static void main(String[] args) throws IOException {
        for (int i = 1; i < args.length; i++) {
            Elections server = new Elections(Path.of(args[0]));
            for (String step : args[i].split(" ")) {
                server.run(step);
            }
            System.out.println("[" + args[i] + "] vote is current=" + (server.peer.getLastLoggedZxid() == server.zxid));
            System.out.println("[" + args[i] + "] periodic=" + (server.database.getTxnCount() + server.database.getTxnSize() > 0));
            System.out.println("[" + args[i] + "] " + server.elect());
        }
        System.exit(0);
    }

    private void run(String step) throws IOException {
        if (step.equals("epoch")) {
            database.epochEnded();
            zxid = (zxid | 0xffffffffL) + 1;
        } else if (step.equals("interrupted")) {
            peer.setPeerState(QuorumPeer.ServerState.FOLLOWING);
            peer.setCurrentEpoch(2);
            peer.setPeerState(QuorumPeer.ServerState.LOOKING);
        } else if (step.equals("roll")) {
            database.rollLog();
        } else if (step.equals("truncate")) {
            database.truncateLog(--zxid);
        } else if (step.equals("lead")) {
            database.setlastProcessedZxid(zxid);
        } else if (step.equals("snapshot")) {
            File file = new File(files.getSnapDir(), Util.makeSnapshotName(zxid));
            new FileSnap(files.getSnapDir()).serialize(database.getDataTree(), database.getSessionWithTimeOuts(), file, false);
            database.snapshotWritten();
        } else {
            TxnHeader header = new TxnHeader(1, 0, ++zxid, 0, OpCode.create);
            CreateTxn txn = new CreateTxn("/" + zxid, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, step.equals("ephemeral"), -1);
            if (!step.equals("unlogged")) {
                database.append(new Request(1, 0, OpCode.create, header, txn, zxid));
            }
            if (step.equals("unapplied")) {
                database.commit();
            } else {
                database.processTxn(header, txn, null);
            }
        }
    }

    private String elect() throws IOException {
        database.fastForwardDataBase();
        database.epochEnded();
        new FastLeaderServer(files, peer, database, true).loadData();
        ZKDatabase restarted = new ZKDatabase(new FileTxnSnapLog(folder, folder));
        boolean same = restarted.loadDataBase() == zxid && restarted.getNodeCount() == database.getNodeCount();
        return "snapshot=" + new File(files.getSnapDir(), Util.makeSnapshotName(zxid)).exists() + " same=" + same;
    }
}
