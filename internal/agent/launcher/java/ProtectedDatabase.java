package dev.zkensemble.launcher;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.NoNodeException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.ExitCode;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.Util;
import org.apache.zookeeper.server.util.ZxidUtils;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;
import org.apache.zookeeper.util.ServiceUtils;

/** A database that creates a {@link ProtectedTree} at the start, and for each SNAP and TRUNC. */
class ProtectedDatabase extends HistoryDatabase {
    /** Versions without this field ask the file for its position, which is safe. */
    private static final boolean CACHES_LOG_POSITION =
            Arrays.stream(FileTxnLog.class.getDeclaredFields()).anyMatch(field -> field.getName().equals("filePosition"));

    private final EpochFiles epochFiles;
    /** The last zxid that was appended to the log since the tree was loaded, or 0. */
    private volatile long logged;
    /** The same, at the last fsync. */
    private volatile long synced;
    /** The last zxid that was applied to the tree since it was loaded or {@link #snapshotWritten}, or 0. */
    private volatile long applied;
    /** Whether the loaded files are synced, or the snapshot of the last {@link #snapshotWritten}. */
    private volatile boolean baseSynced;
    /** Why a write to the log has failed, or null. Its file or buffer may then hold part of a record. */
    private volatile Throwable logFailure;
    /** The zxid of the tree that the current SNAP has replaced, or 0. */
    private long replaced;
    private boolean wantsSnapshot;
    /** Whether a tree was discarded while it had transactions that the files lack. A completed SNAP replaces those files. */
    private volatile boolean filesHaveGap;

    ProtectedDatabase(FileTxnSnapLog files) {
        super(files);
        epochFiles = new EpochFiles(files);
    }

    @Override
    public byte[] getData(String path, Stat stat, Watcher watcher) throws NoNodeException {
        byte[] data = super.getData(path, stat, watcher);
        ReadCounter.add(data == null ? 0 : data.length);
        return data;
    }

    @Override
    public List<String> getChildren(String path, Stat stat, Watcher watcher) throws NoNodeException {
        List<String> children = super.getChildren(path, stat, watcher);
        ReadCounter.add(ResponseEstimate.sizeOfListing(children));
        return children;
    }

    @Override
    public DataTree createDataTree() {
        return new ProtectedTree();
    }

    @Override
    public void clear() {
        WriteThreads.awaitSnapshot();
        filesHaveGap |= DeletedFiles.areIncomplete(this);
        replaced = 0;
        logged = 0;
        synced = 0;
        applied = 0;
        super.clear();
    }

    /** ZooKeeper would load logs with a gap, and vote with their last zxid. The agent checks the files only before a start. */
    @Override
    public long loadDataBase() throws IOException {
        if (filesHaveGap) {
            System.err.println("A file was deleted, so the server exits instead of loading the others");
            ServiceUtils.requestSystemExit(ExitCode.UNEXPECTED_ERROR.getValue());
        }
        long zxid = super.loadDataBase();
        tree().logEnds.setLoaded(zxid);
        // A killed process can leave data that is only in the page cache.
        File snapshot = snapLog.findMostRecentSnapshot();
        baseSynced = snapshot != null && sync(snapshot) && sync(snapLog.getSnapshotLogs(0));
        return zxid;
    }

    boolean baseIsSynced() {
        return baseSynced;
    }

    private static boolean sync(File... files) {
        for (File file : files) {
            try {
                AtomicSnapshots.fsync(file);
            } catch (IOException e) {
                System.err.println("Cannot sync " + file + ", so this server does not rely on it after a power loss: " + e);
                return false;
            }
        }
        return true;
    }

    /** Is called when SNAP, TRUNC or an election has ended with a snapshot. ZooKeeper does not sync the one after TRUNC. */
    void snapshotWritten() {
        applied = 0;
        baseSynced = sync(new File(snapLog.getSnapDir(), Util.makeSnapshotName(getDataTreeLastProcessedZxid())));
    }

    /**
     * Writes atomically and with fsync. ZooKeeper would overwrite a snapshot of the same zxid in place, so a power
     * loss could destroy the only one.
     */
    void writeSnapshot(ZooKeeperServer server) throws IOException {
        try {
            takeSnapshotMethod().invoke(server, true);
        } catch (ReflectiveOperationException e) {
            throw new IOException("Cannot write the election snapshot", e);
        }
        snapshotWritten();
    }

    /** Its return type differs between versions. */
    static Method takeSnapshotMethod() throws NoSuchMethodException {
        return ZooKeeperServer.class.getMethod("takeSnapshot", boolean.class);
    }

    @Override
    public DataTree.ProcessTxnResult processTxn(TxnHeader header, Record txn, TxnDigest digest) {
        WriteRecorder.record(getDataTree(), header, txn);
        applied = header.getZxid();
        DataTree.ProcessTxnResult result = super.processTxn(header, txn, digest);
        ResponseBudget.INSTANCE.applied(this, txn);
        return result;
    }

    /**
     * ZooKeeper 3.9 preallocates the log by writing a zero byte, and computes its offset from the last commit. A second
     * preallocation before the next commit would corrupt a record that is larger than preAllocSize.
     */
    @Override
    public boolean append(Request request) throws IOException {
        if (request.getHdr() == null) {
            return false;
        }
        long zxid = request.getHdr().getZxid();
        if (ZxidUtils.getCounterFromZxid(zxid) == 1 && PendingEpoch.isNeeded(snapLog.getSnapDir(), zxid)) {
            commit();
            PendingEpoch.write(snapLog.getSnapDir(), zxid);
        }
        long size = CACHES_LOG_POSITION ? snapLog.getTotalLogSize() : 0;
        writeLog(() -> super.append(request));
        logged = zxid;
        if (CACHES_LOG_POSITION && snapLog.getTotalLogSize() > size) {
            commit();
        }
        return true;
    }

    @Override
    public void commit() throws IOException {
        long appended = logged;
        writeLog(super::commit);
        synced = appended;
        epochFiles.stored(appended);
    }

    EpochFiles epochFiles() {
        return epochFiles;
    }

    /** Is called after currentEpoch was written. The epoch must not outlive files that may be only in the page cache. */
    void syncEpochWhenStored(long zxid) throws IOException {
        if (baseSynced) {
            epochFiles.syncWhenStored(zxid);
            epochFiles.stored(Math.max(getDataTreeLastProcessedZxid(), synced));
        }
    }

    long syncedZxid() {
        return synced;
    }

    @Override
    public void rollLog() throws IOException {
        writeLog(super::rollLog);
    }

    private interface LogWrite {
        void run() throws IOException;
    }

    private void writeLog(LogWrite write) throws IOException {
        requireIntactLog();
        try {
            write.run();
        } catch (IOException | RuntimeException | Error e) {
            logFailure = e;
            throw e;
        }
    }

    private void requireIntactLog() throws IOException {
        if (logFailure != null) {
            throw new IOException("An earlier write to the transaction log failed", logFailure);
        }
    }

    boolean hasUnloggedChanges() {
        return applied > logged;
    }

    /** Does nothing, because ZooKeeper calls it while {@link WriteThreads} may still run. {@link #matchLog} replaces it. */
    @Override
    public long fastForwardDataBase() {
        return getDataTreeLastProcessedZxid();
    }

    /**
     * Logs the given requests, and makes the tree end where the log ends. A server votes and synchronizes with the tree's zxid.
     * With a lower one, an election could discard committed transactions. With a higher one, the log would keep a gap.
     */
    void matchLog(List<Request> queued) throws IOException {
        requireIntactLog();
        for (Request request : queued) {
            append(request);
        }
        if (!queued.isEmpty() || logged > getDataTreeLastProcessedZxid()) {
            commit();
            DeletedFiles.requireLogAfter(getDataTreeLastProcessedZxid(), logged);
            try {
                super.fastForwardDataBase();
            } catch (IOException e) {
                System.err.println("Cannot apply the transaction log, so the server loads its files again: " + e);
                clear();
            }
        }
        if (hasUnloggedChanges()) {
            throw new IOException("The transaction log lacks 0x" + Long.toHexString(applied));
        }
    }

    /** After an exception the server joins again, and after the result false it exits. */
    @Override
    public boolean truncateLog(long zxid) throws IOException {
        WriteThreads.awaitSnapshot();
        if (DeletedFiles.areIncomplete(this) || tree().isSavedAfter(zxid)) {
            wantsSnapshot = true;
            throw new IOException("Cannot truncate to 0x" + Long.toHexString(zxid) + ", because a snapshot has later transactions, or a file was deleted");
        }
        commit();
        clear();
        try {
            Truncation.truncateLogs(snapLog, zxid);
        } catch (IOException e) {
            System.err.println("Cannot truncate the transaction log: " + e);
            return false;
        }
        if (Truncation.isTransactionAfter(zxid, loadDataBase())) {
            System.err.println("The files end before 0x" + Long.toHexString(zxid));
            return false;
        }
        return true;
    }

    @Override
    public void removeCnxn(ServerCnxn connection) {
        RefusedClients.closed(connection);
        super.removeCnxn(connection);
    }

    /** Reports once that a TRUNC was refused. */
    boolean takeSnapshotRequest() {
        boolean wanted = wantsSnapshot;
        wantsSnapshot = false;
        return wanted;
    }

    @Override
    public void deserializeSnapshot(InputArchive archive) throws IOException {
        long last = getDataTreeLastProcessedZxid();
        super.deserializeSnapshot(archive);
        replaced = last;
    }

    /** Is called when SNAP or TRUNC has ended with a snapshot. A restart would prefer any file that reaches further. */
    void synchronizedWithSnapshot() throws IOException {
        long zxid = getDataTreeLastProcessedZxid();
        if (Truncation.isTransactionAfter(replaced, zxid)) {
            commit();
            writeLog(() -> Truncation.truncateLogs(snapLog, zxid));
            Truncation.deleteSnapshots(snapLog, zxid);
        }
        replaced = 0;
        filesHaveGap = false;
        snapshotWritten();
    }

    ProtectedTree tree() {
        return (ProtectedTree) getDataTree();
    }
}
