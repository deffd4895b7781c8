package dev.zkensemble.launcher;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.SnapshotInfo;
import org.apache.zookeeper.server.persistence.Util;
import org.apache.zookeeper.server.util.ZxidUtils;

/**
 * Writes a snapshot atomically and with fsync if a power loss could otherwise make the member need a repair: one that
 * replaces a file, and one with the counter 0, whose zxid is in no log.
 */
final class AtomicSnapshots extends FileSnap {
    private final SnapshotInfo earlier;

    private AtomicSnapshots(File folder, SnapshotInfo earlier) {
        super(folder);
        this.earlier = earlier;
    }

    @Override
    public SnapshotInfo getLastSnapshotInfo() {
        return super.getLastSnapshotInfo() != null ? super.getLastSnapshotInfo() : earlier;
    }

    /** The last snapshot is null if there is none yet. */
    static void install(FileTxnSnapLog files, SnapshotInfo last) {
        try {
            writerField().set(files, new AtomicSnapshots(files.getSnapDir(), last));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot make snapshots atomic", e);
        }
    }

    static Field writerField() throws NoSuchFieldException {
        return Internals.field(FileTxnSnapLog.class, "snapLog");
    }

    @Override
    public synchronized void serialize(DataTree tree, Map<Long, Integer> sessions, File file, boolean sync) throws IOException {
        long zxid = Util.getZxidFromName(file.getName(), SNAPSHOT_FILE_PREFIX);
        if (PendingEpoch.isNeeded(file.getParentFile(), zxid)) {
            PendingEpoch.write(file.getParentFile(), zxid);
        }
        boolean beginsEpoch = ZxidUtils.getCounterFromZxid(zxid) == 0;
        if (!sync && !beginsEpoch && !file.exists()) {
            super.serialize(tree, sessions, file, false);
            LastSnapshot.set(file);
            return;
        }
        // ZooKeeper's atomic stream would also rename the file after a failed write, as on a full volume.
        File temporary = new File(file + ".tmp");
        super.serialize(tree, sessions, temporary, false);
        LastSnapshot.forget();
        replace(temporary, file);
        LastSnapshot.set(file);
    }

    @Override
    public long deserialize(DataTree tree, Map<Long, Integer> sessions) throws IOException {
        LastSnapshot.forget();
        long zxid = super.deserialize(tree, sessions);
        File newest = findMostRecentSnapshot();
        if (newest != null) {
            LastSnapshot.set(newest);
        }
        return zxid;
    }

    static void replace(File temporary, File file) throws IOException {
        fsync(temporary);
        Files.move(temporary.toPath(), file.toPath(), StandardCopyOption.ATOMIC_MOVE);
        fsync(file);
    }

    /** Syncs a file and its folder. The agent would take a file that is open only for reading as a sign that the server loads its data. */
    static void fsync(File file) throws IOException {
        try (FileChannel content = FileChannel.open(file.toPath(), StandardOpenOption.WRITE)) {
            content.force(true);
        }
        fsyncFolderOf(file);
    }

    static void fsyncFolderOf(File file) throws IOException {
        try (FileChannel folder = FileChannel.open(file.getParentFile().toPath())) {
            folder.force(true);
        }
    }
}
