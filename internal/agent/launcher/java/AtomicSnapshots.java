package dev.zkensemble.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.Util;
import org.apache.zookeeper.server.util.ZxidUtils;

/**
 * Writes a snapshot atomically and with fsync if a power loss could otherwise make the member need a repair: one that
 * replaces a file, and one with the counter 0, whose zxid is in no log.
 */
final class AtomicSnapshots extends FileSnap {
    private AtomicSnapshots(File folder) {
        super(folder);
    }

    static void install(FileTxnSnapLog files) {
        try {
            Internals.field(FileTxnSnapLog.class, "snapLog").set(files, new AtomicSnapshots(files.getSnapDir()));
        } catch (ReflectiveOperationException e) {
            System.err.println("Cannot make snapshots atomic: " + e);
        }
    }

    @Override
    public synchronized void serialize(DataTree tree, Map<Long, Integer> sessions, File file, boolean sync) throws IOException {
        boolean beginsEpoch = ZxidUtils.getCounterFromZxid(Util.getZxidFromName(file.getName(), SNAPSHOT_FILE_PREFIX)) == 0;
        if (!sync && !beginsEpoch && !file.exists()) {
            super.serialize(tree, sessions, file, false);
            return;
        }
        // ZooKeeper's atomic stream would also rename the file after a failed write, as on a full volume.
        File temporary = new File(file + ".tmp");
        super.serialize(tree, sessions, temporary, false);
        fsync(temporary);
        Files.move(temporary.toPath(), file.toPath(), StandardCopyOption.ATOMIC_MOVE);
        fsync(file);
    }

    /** Syncs a file and its folder. The agent would take a file that is open only for reading as a sign that the server loads its data. */
    static void fsync(File file) throws IOException {
        try (FileChannel content = FileChannel.open(file.toPath(), StandardOpenOption.WRITE);
                FileChannel folder = FileChannel.open(file.getParentFile().toPath())) {
            content.force(true);
            folder.force(true);
        }
    }
}
