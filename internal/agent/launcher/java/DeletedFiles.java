package dev.zkensemble.launcher;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeer.ZabState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the tree again after {@link NeededFiles} were deleted or damaged, and reports agentapi.DeletedFiles.
 * ZooKeeper would keep acknowledging writes to a log that the next start cannot read.
 */
final class DeletedFiles implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedFiles.class);
    private static final long INTERVAL_MILLIS = 500;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long COMMIT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long REPORT_NANOS = TimeUnit.HOURS.toNanos(1);
    /** The size of a znode in a snapshot, without its path and data. */
    private static final long ZNODE_BYTES = 76;

    private static volatile DeletedFiles active;

    private final Field databaseField = Internals.field(QuorumPeer.class, "zkDb");
    /** Its return type differs between versions. ZooKeeperServer.takeSnapshot would exit after a failure. */
    private final Method save = FileTxnSnapLog.class.getMethod("save", DataTree.class, ConcurrentHashMap.class, boolean.class);
    private final QuorumPeer peer;
    private final NeededFiles files;

    private WeakReference<DataTree> checkedTree = new WeakReference<>(null);
    private boolean mustRoll;
    /** The last zxid of the deleted logs, or 0 once a snapshot has replaced them. */
    private volatile long deletedUpTo;
    private long attempted = System.nanoTime();

    private String deleted = "";
    private boolean overwritten;
    private boolean unsaved;
    private String problem = "";
    private String reported = "";

    private DeletedFiles(QuorumPeer peer) throws ReflectiveOperationException {
        this.peer = peer;
        files = new NeededFiles(peer);
    }

    static void watch(QuorumPeer peer) {
        try {
            active = new DeletedFiles(peer);
            Thread thread = new Thread(active, "DeletedFiles");
            thread.setDaemon(true);
            thread.start();
        } catch (ReflectiveOperationException e) {
            LOG.warn("Cannot detect deleted files: {}", e.toString());
        }
    }

    /** Checks the files at once, because the agent is about to kill the server. The agent limits the wait for a synchronization. */
    static void beforeStop() throws IOException {
        while (active != null) {
            boolean wasSynchronizing = active.isSynchronizing();
            active.check(true);
            if (!wasSynchronizing && !active.isSynchronizing()) {
                return;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    /** Reports whether loading the files again would miss deleted transactions. */
    static boolean areIncomplete(ZKDatabase database) {
        if (active == null || !database.isInitialized() || database.getDataTreeLastProcessedZxid() < 0) {
            return false;
        }
        synchronized (active) {
            try {
                return active.detect(database, database.getDataTree(), false) || active.unsaved;
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Fails if applying the log to a tree with this zxid would skip deleted transactions. */
    static void requireLogAfter(long zxid, long logged) throws IOException {
        long last = active == null ? 0 : active.deletedUpTo;
        if (last > 0 && zxid < last && last < logged) {
            throw new IOException("The transaction log with 0x" + Long.toHexString(last) + " was deleted");
        }
    }

    @Override
    public void run() {
        try {
            while (true) {
                Thread.sleep(INTERVAL_MILLIS);
                check(false);
            }
        } catch (InterruptedException | IOException e) {
            LOG.warn("Deleted files are no longer detected", e);
        }
    }

    private synchronized void check(boolean stopping) throws IOException {
        try {
            ZKDatabase database = (ZKDatabase) databaseField.get(peer);
            DataTree tree = peer.isAlive() ? database.getDataTree() : null;
            if (tree != null && isCurrent(database, tree)) {
                detect(database, tree, stopping);
                boolean due = stopping || problem.isEmpty() || System.nanoTime() - attempted >= RETRY_NANOS;
                if (unsaved && due) {
                    report();
                    save(database, tree, stopping);
                }
            } else if (stopping && isSynchronizing()) {
                areIncomplete(database); // the agent waits longer once the report says so
            }
        } catch (IOException | ReflectiveOperationException | InterruptedException | RuntimeException e) {
            // The first cause is kept, because later ones differ in a file name, and each change is a status update.
            if (unsaved && problem.isEmpty()) {
                problem = (e.getCause() == null ? e : e.getCause()).toString();
                LOG.error("Cannot save the data, which is now only in memory", e);
            }
            attempted = System.nanoTime();
        }
        if (!unsaved && System.nanoTime() - attempted >= REPORT_NANOS) {
            deleted = "";
            overwritten = false;
        }
        report();
    }

    /** Is false for a server without data, and during SNAP and TRUNC, which replace the tree and delete files. */
    private boolean isCurrent(ZKDatabase database, DataTree tree) {
        return !isSynchronizing() && database.isInitialized() && database.getDataTree() == tree && tree.lastProcessedZxid >= 0;
    }

    private boolean isSynchronizing() {
        return peer.getZabState() == ZabState.SYNCHRONIZATION;
    }

    /** Reports whether a file is missing or damaged. */
    private boolean detect(ZKDatabase database, DataTree tree, boolean stopping) throws IllegalAccessException {
        if (checkedTree.get() != tree) {
            checkedTree = new WeakReference<>(tree);
            files.forgetLogs();
        }
        LogEnds ends = ((ProtectedTree) tree).logEnds;
        File log = files.missingLog(Math.max(((ProtectedDatabase) database).syncedZxid(), ends.loaded()), ends, stopping);
        File data = files.missingData();
        File missing = log != null ? log : data;
        if (missing == null || database.getDataTree() != tree) {
            return false;
        }
        mustRoll |= log != null;
        if (!unsaved) {
            unsaved = true;
            deleted = missing.getPath();
            overwritten = files.damaged().contains(missing) || (missing.isFile() && missing.length() == 0);
            LOG.warn("{} was {}, so the server saves its data again", deleted, overwritten ? "truncated or overwritten" : "deleted");
        }
        return true;
    }

    private void save(ZKDatabase database, DataTree tree, boolean stopping) throws IOException, ReflectiveOperationException, InterruptedException {
        DataFolders.restore(peer, files.dataFolder(), files.logFolder());
        File[] closedLogs = {};
        if (mustRoll) {
            synchronized (files.log()) {
                database.rollLog();
                deletedUpTo = files.lastLogged();
                files.acceptGap();
                closedLogs = files.logFolder().listFiles();
            }
        }
        files.renameDamagedLogs(closedLogs);
        mustRoll = false;
        // A full volume would make the server exit.
        if (!stopping && files.dataFolder().getUsableSpace() < tree.cachedApproximateDataSize() + ZNODE_BYTES * tree.getNodeCount()) {
            throw new IOException("The data volume has no space for a snapshot");
        }
        boolean complete = awaitDeletedTransactions(tree);
        if (!writeSnapshot(database, tree)) {
            return;
        }
        if (!complete) {
            throw new IOException("The last transactions of the deleted log are not committed yet");
        }
        deletedUpTo = 0;
        if (!detect(database, tree, false) && isCurrent(database, tree)) {
            files.damaged().delete(files.lastSnapshot());
            unsaved = false;
            problem = "";
            attempted = System.nanoTime();
            LOG.info("The data is saved again");
        }
    }

    /** Uses a thread with the name of ZooKeeper's own, so that a TRUNC can wait for it. It returns false if one has begun. */
    private boolean writeSnapshot(ZKDatabase database, DataTree tree) throws IOException, InterruptedException {
        FutureTask<Boolean> snapshot = new FutureTask<>(() -> {
            boolean current = isCurrent(database, tree);
            if (current) {
                save.invoke(peer.getTxnFactory(), tree, database.getSessionWithTimeOuts(), true);
            }
            return current;
        });
        new Thread(snapshot, "Snapshot Thread").start();
        try {
            return snapshot.get();
        } catch (ExecutionException e) {
            DataFolders.deletePartialSnapshots(files.dataFolder());
            Throwable failure = e.getCause();
            throw new IOException(failure instanceof InvocationTargetException ? failure.getCause() : failure);
        }
    }

    /** The snapshot must begin no earlier than the new log. Without a quorum, the tree gets no further transactions. */
    private boolean awaitDeletedTransactions(DataTree tree) throws InterruptedException {
        long start = System.nanoTime();
        while (tree.lastProcessedZxid < deletedUpTo && peer.getZabState() != ZabState.ELECTION) {
            if (System.nanoTime() - start > COMMIT_WAIT_NANOS) {
                return false;
            }
            Thread.sleep(5);
        }
        return true;
    }

    private void report() throws IOException {
        StringWriter json = new StringWriter().append('{');
        Json.field(json, "file", deleted);
        json.write(",\"overwritten\":" + overwritten + ",\"unsaved\":" + unsaved + ",");
        Json.field(json, "problem", problem);
        String report = json.append('}').toString();
        if (!report.equals(reported)) {
            Report.DELETED_FILES.write(report);
            reported = report;
        }
    }
}
