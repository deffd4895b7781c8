package dev.zkensemble.launcher;

import java.io.File;
import java.io.IOException;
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
        long zxid = Util.getZxidFromName(file.getName(), SNAPSHOT_FILE_PREFIX);
        super.serialize(tree, sessions, file, sync || file.exists() || ZxidUtils.getCounterFromZxid(zxid) == 0);
    }
}
