package dev.zkensemble.launcher;

import java.io.IOException;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/** A leader that omits the snapshot after its election if its files already contain its tree. */
final class FastLeaderServer extends LeaderServer {
    private final TrackedDatabase database;
    /** A server that leads right after its start keeps the snapshot, which replaces restored or migrated files. */
    private final boolean hasServed;

    FastLeaderServer(FileTxnSnapLog files, ProtectedPeer peer, TrackedDatabase database, boolean hasServed) throws IOException {
        super(files, peer, database);
        this.database = database;
        this.hasServed = hasServed;
    }

    @Override
    public void loadData() throws IOException {
        setZxid(database.isInitialized() ? database.getDataTreeLastProcessedZxid() : database.loadDataBase());
        database.commit();
        if (deleteEphemeralsWithoutSession() || !hasServed || !database.isStored()) {
            LOG.info("Writing the election snapshot");
            database.writeSnapshot(this);
        } else {
            LOG.info("Omitting the election snapshot, because the files reach 0x{}", Long.toHexString(getZxid()));
        }
    }

    /** Every new leader does this, without a transaction. It reports whether the tree has changed. */
    private boolean deleteEphemeralsWithoutSession() {
        int before = database.getNodeCount();
        for (long session : database.getSessions()) {
            if (!database.getSessionWithTimeOuts().containsKey(session)) {
                killSession(session, getZxid());
            }
        }
        return database.getNodeCount() != before;
    }
}
