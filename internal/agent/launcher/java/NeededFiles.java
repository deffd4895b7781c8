package dev.zkensemble.launcher;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.SnapshotInfo;
import org.apache.zookeeper.server.persistence.Util;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.util.ZxidUtils;

/** Finds missing and damaged files among those that the next start needs. A purge deletes only others. */
final class NeededFiles {
    /** Each record is read once, soon after it was written or loaded. */
    private static final long NEW_BYTES_PER_CHECK = 32 << 20;
    /** The records of a log that has changed are read again. */
    private static final long OLD_BYTES_PER_CHECK = 512 << 10;
    private static final long BYTES_BEFORE_STOP = 64 << 20;

    private final Field txnLog = Internals.field(FileTxnSnapLog.class, "txnLog");
    private final Field logDir = Internals.field(FileTxnLog.class, "logDir");
    private final Field logFile = Internals.field(FileTxnLog.class, "logFileWrite");
    private final Field logStream = Internals.field(FileTxnLog.class, "logStream");
    private final Field lastZxid = Internals.field(FileTxnLog.class, "lastZxidSeen");
    private final QuorumPeer peer;
    private final DamagedFiles damaged = new DamagedFiles();
    /** The needed logs at the last check. The server does not write to a copy that has replaced its log. */
    private Map<File, LogContent> knownLogs = new HashMap<>();
    private long knownGapUpTo;

    NeededFiles(QuorumPeer peer) throws NoSuchFieldException {
        this.peer = peer;
    }

    /** Returns the writer of the log, whose lock excludes appends. */
    FileTxnLog log() throws IllegalAccessException {
        return (FileTxnLog) txnLog.get(peer.getTxnFactory());
    }

    long lastLogged() throws IllegalAccessException {
        return lastZxid.getLong(log());
    }

    File logFolder() throws IllegalAccessException {
        return (File) logDir.get(log());
    }

    File dataFolder() {
        return peer.getTxnFactory().getSnapDir();
    }

    DamagedFiles damaged() {
        return damaged;
    }

    /** Renames the damaged logs, and those of the closed ones that are invalid. The next check does not report them as deleted. */
    void renameDamagedLogs(File[] closed) throws IOException {
        damaged.rename();
        damaged.renameInvalidLogs(closed, knownLogs::remove);
    }

    void forgetLogs() {
        knownLogs.clear();
        knownGapUpTo = 0;
    }

    /** Stops blaming the remaining logs for missing transactions that were logged so far. */
    void acceptGap() throws IllegalAccessException {
        knownGapUpTo = Math.max(knownGapUpTo, lastLogged());
    }

    /**
     * Returns a log that is damaged, the open log if it is missing, a needed log that has disappeared since the last call, or null.
     * The transactions up to synced were in the files before this call.
     */
    File missingLog(long synced, LogEnds ends, boolean stopping) throws IllegalAccessException {
        long snapshot = lastSnapshot();
        Set<File> all = new HashSet<>(knownLogs.keySet());
        all.addAll(Util.sortDataDir(logFolder().listFiles((folder, name) -> name.matches("log\\.[0-9a-f]+")), "log", true));
        // A start also opens the log that ends with the snapshot, but it does not miss that log.
        File[] logs = FileTxnLog.getLogFiles(all.toArray(new File[0]), snapshot);
        List<File> needed = Arrays.asList(FileTxnLog.getLogFiles(logs, snapshot + 1));
        LogContent.Budget budget = budget(stopping);
        Map<File, LogContent> present = new HashMap<>();
        File missing = missingOpenLog() == null ? null : confirmMissingOpenLog();
        for (int i = logs.length - 1; i >= 0; i--) {
            File log = logs[i];
            // Nothing is known about the end of a log whose successor is missing.
            long written = missing != null ? -1 : lastWritten(log, i + 1 < logs.length ? logs[i + 1] : null, synced, ends, snapshot);
            try {
                BasicFileAttributes attributes = Files.readAttributes(log.toPath(), BasicFileAttributes.class);
                LogContent content = knownLogs.getOrDefault(log, new LogContent(log, attributes.fileKey()));
                if (!content.hasInode(attributes.fileKey())) {
                    missing = log;
                } else if (damaged.contains(log) || !content.isIntact(attributes, written, budget)) {
                    damaged.addLog(log);
                    missing = log;
                } else {
                    present.put(log, content);
                }
            } catch (IOException e) {
                if (needed.contains(log) && !log.exists()) {
                    missing = log;
                } else if (knownLogs.containsKey(log) && log.exists()) {
                    present.put(log, knownLogs.get(log)); // such as for a lack of file descriptors
                }
            }
        }
        if (snapshot != lastSnapshot()) {
            return missingLog(synced, ends, stopping); // a purge may have followed the new snapshot
        }
        knownLogs = present;
        if (missing != null) {
            acceptGap();
            knownGapUpTo = Math.max(knownGapUpTo, synced); // the server may have logged nothing yet
            all.forEach(log -> knownGapUpTo = Math.max(knownGapUpTo, firstZxid(log) - 1));
        }
        return missing;
    }

    private LogContent.Budget budget(boolean stopping) {
        if (stopping) {
            knownLogs.values().forEach(LogContent::restartReread);
            return new LogContent.Budget(BYTES_BEFORE_STOP, BYTES_BEFORE_STOP);
        }
        return new LogContent.Budget(NEW_BYTES_PER_CHECK, peer.getZabState() == QuorumPeer.ZabState.BROADCAST ? OLD_BYTES_PER_CHECK : 0);
    }

    /** Returns a zxid that a log must reach, or -1. The logs may have gaps before a snapshot. */
    private long lastWritten(File log, File next, long synced, LogEnds ends, long snapshot) {
        long last = synced;
        if (next != null && ZxidUtils.getCounterFromZxid(firstZxid(next)) > 1) {
            last = firstZxid(next) - 1;
        } else if (next != null && synced >= firstZxid(next)) {
            last = ends.before(firstZxid(next));
        }
        return last >= firstZxid(log) && last > Math.max(snapshot, knownGapUpTo) ? last : -1;
    }

    private static long firstZxid(File log) {
        return Util.getZxidFromName(log.getName(), "log");
    }

    private File confirmMissingOpenLog() throws IllegalAccessException {
        synchronized (log()) { // the server may have been about to create it
            return missingOpenLog();
        }
    }

    private File missingOpenLog() throws IllegalAccessException {
        File open = logStream.get(log()) == null ? null : (File) logFile.get(log());
        return open == null || open.exists() ? null : open;
    }

    /** Returns the last snapshot or an epoch file if it is missing or damaged, or null. */
    File missingData() {
        File changed = LastSnapshot.damaged();
        if (changed != null) {
            damaged.addSnapshot(changed);
            return changed;
        }
        long snapshot = lastSnapshot();
        // One listing can miss a file that is being renamed.
        if (snapshot >= 0 && !hasSnapshot(snapshot) && !hasSnapshot(lastSnapshot())) {
            return new File(dataFolder(), Util.makeSnapshotName(snapshot));
        }
        for (String name : new String[] {QuorumPeer.ACCEPTED_EPOCH_FILENAME, QuorumPeer.CURRENT_EPOCH_FILENAME}) {
            File epoch = new File(dataFolder(), name);
            if (epoch.length() == 0) {
                return epoch;
            }
        }
        return null;
    }

    /** Accepts any suffix, because a loaded snapshot can have another compression. */
    private boolean hasSnapshot(long zxid) {
        String[] found = dataFolder().list((folder, name) -> Util.getZxidFromName(name, "snapshot") == zxid);
        return found != null && found.length > 0;
    }

    /** Returns the zxid of the snapshot that was last loaded or completed, or -1. */
    long lastSnapshot() {
        SnapshotInfo snapshot = peer.getTxnFactory().getLastSnapshotInfo();
        return snapshot == null ? -1 : snapshot.zxid;
    }
}
