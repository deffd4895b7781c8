package dev.zkensemble.launcher;

import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.jute.Record;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.txn.TxnHeader;
import org.slf4j.LoggerFactory;

/** Attributes transactions to clients. It runs on the commit path, so it waits for no query, and a failure only disables it. */
final class WriteRecorder {
    private static volatile WriteRecorder active;

    final Internals server;
    final List<WriteSample> samples = new CopyOnWriteArrayList<>();
    private WeakReference<DataTree> recordedTree = new WeakReference<>(null);
    private Creators creators;

    private WriteRecorder(Internals server) {
        this.server = server;
    }

    static void start(Internals server) {
        active = new WriteRecorder(server);
    }

    /** Returns null after a failure. */
    static WriteRecorder active() {
        return active;
    }

    /** Must be called before the tree applies the transaction. */
    static void record(DataTree tree, TxnHeader header, Record txn) {
        WriteRecorder recorder = active;
        if (recorder == null) {
            return;
        }
        try {
            InetAddress client = recorder.server.addressOf(header.getClientId());
            Creators creators = recorder.creatorsIn(tree);
            Write.forEach(tree, header, txn, write -> {
                creators.add(write, client);
                recorder.samples.forEach(sample -> sample.add(write, client));
            });
        } catch (Exception | LinkageError e) {
            active = null;
            LoggerFactory.getLogger(WriteRecorder.class).warn("Load statistics are disabled", e);
        }
    }

    /** Starts again after a SNAP or TRUNC, which removes znodes without a transaction. */
    synchronized Creators creatorsIn(DataTree tree) {
        if (recordedTree.get() != tree) {
            recordedTree = new WeakReference<>(tree);
            creators = new Creators();
        }
        return creators;
    }
}
