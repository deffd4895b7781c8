package dev.zkensemble.launcher;

import java.io.File;
import java.io.IOException;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.QuorumPeer;

/** Syncs the folder of the epoch files. ZooKeeper only renames them, so a power loss could revert an epoch that the server has acknowledged. */
final class EpochFiles {
    private static final long NOTHING = Long.MAX_VALUE;

    private final FileTxnSnapLog files;
    /** The zxid that must be stored before the folder is synced. */
    private volatile long awaited = NOTHING;

    EpochFiles(FileTxnSnapLog files) {
        this.files = files;
    }

    void sync() throws IOException {
        AtomicSnapshots.fsyncFolderOf(new File(files.getSnapDir(), QuorumPeer.CURRENT_EPOCH_FILENAME));
    }

    /** Older releases log a DIFF after they set currentEpoch. With the epoch but not that history, a server could win an election. */
    void syncWhenStored(long zxid) {
        awaited = zxid;
    }

    /** Is called when the synced files reach a zxid. */
    void stored(long zxid) throws IOException {
        if (zxid >= awaited) {
            sync();
            awaited = NOTHING;
        }
    }
}
