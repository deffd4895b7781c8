package dev.zkensemble.launcher;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.jute.BinaryInputArchive;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.TxnHeader;

/** Interrupts a SNAP with intact files, and again with a deleted log. The peer does not run, so nothing saves the data again. */
final class DeletedLog {
    private DeletedLog() {}

    public static void main(String[] args) throws Exception {
        FileTxnSnapLog files = new FileTxnSnapLog(new File(args[0]), new File(args[0]));
        Files.write(new File(files.getSnapDir(), QuorumPeer.ACCEPTED_EPOCH_FILENAME).toPath(), new byte[] {'0'});
        Files.write(new File(files.getSnapDir(), QuorumPeer.CURRENT_EPOCH_FILENAME).toPath(), new byte[] {'0'});
        ProtectedDatabase database = new ProtectedDatabase(files);
        QuorumPeer peer = new QuorumPeer();
        peer.setTxnFactory(files);
        peer.setZKDatabase(database);
        DeletedFiles.watch(peer);
        database.loadDataBase();
        for (int zxid = 1; zxid <= 3; zxid++) {
            TxnHeader header = new TxnHeader(1, zxid, zxid, 0, ZooDefs.OpCode.create);
            CreateTxn create = new CreateTxn("/" + zxid, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, false, zxid);
            files.append(new Request(1, zxid, header.getType(), header, create, zxid));
            files.commit();
            files.rollLog();
        }
        interruptSnap(database);
        System.out.println("incomplete: " + DeletedFiles.areIncomplete(database));
        Files.delete(new File(files.getSnapDir(), "log.2").toPath());
        stopDuringSynchronization(peer);
        interruptSnap(database);
    }

    private static void interruptSnap(ProtectedDatabase database) throws IOException {
        try {
            database.deserializeSnapshot(BinaryInputArchive.getArchive(new ByteArrayInputStream(new byte[0])));
        } catch (EOFException e) {
            System.out.println("loaded zxid " + database.loadDataBase() + (database.getNode("/2") == null ? " without /2" : " with /2"));
        }
    }

    private static void stopDuringSynchronization(QuorumPeer peer) throws Exception {
        peer.setZabState(QuorumPeer.ZabState.SYNCHRONIZATION);
        FutureTask<Void> stop = new FutureTask<>(() -> {
            DeletedFiles.beforeStop();
            return null;
        });
        Thread thread = new Thread(stop);
        thread.start();
        while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
            thread.join(1);
        }
        System.out.println("the stop waits: " + !stop.isDone());
        peer.setZabState(QuorumPeer.ZabState.ELECTION);
        stop.get(1, TimeUnit.MINUTES);
        File report = new File(System.getProperty("zkensemble.launcher.reports"), Report.DELETED_FILES.name());
        System.out.println("reported: " + Files.readAllLines(report.toPath()).get(0).contains("\"unsaved\":true"));
    }
}
