package dev.zkensemble.launcher;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.List;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.apache.zookeeper.KeeperException.QuotaExceededException;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.DataTree.ProcessTxnResult;
import org.apache.zookeeper.server.LauncherPendingChanges;
import org.apache.zookeeper.server.PrepRequestProcessor;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.RequestProcessor;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.LauncherLearners;
import org.apache.zookeeper.server.quorum.LeaderZooKeeperServer;

/** A leader's server whose count of large requests is right, as {@link LargeRequests} needs, and which has a {@link GrowthLimit} and {@link Guards}. */
class LeaderServer extends LeaderZooKeeperServer {
    /** The private fields through which it inserts processors and a table. */
    static final class Fields {
        private final Field preparer = Internals.field(LeaderZooKeeperServer.class, "prepRequestProcessor");
        private final Field next = Internals.field(PrepRequestProcessor.class, "nextProcessor");
        private final Field changes = Internals.field(ZooKeeperServer.class, "outstandingChangesForPath");

        Fields() throws NoSuchFieldException {}
    }

    private final VoterLimits limits;
    private LocalBacklog backlog;
    private volatile GrowthLimit growth;
    private volatile GuardedWrites writes;

    LeaderServer(FileTxnSnapLog files, ProtectedPeer peer, ZKDatabase database) throws IOException {
        super(files, peer, database);
        limits = peer.limits();
        try {
            new Fields().changes.set(this, new LauncherPendingChanges(this));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Must be called before the server starts. */
    void setBacklog(LocalBacklog backlog) {
        this.backlog = backlog;
    }

    @Override
    protected void setupRequestProcessors() {
        super.setupRequestProcessors();
        try {
            Fields fields = new Fields();
            Object preparer = fields.preparer.get(this);
            growth = new GrowthLimit(this, limits, backlog, (RequestProcessor) fields.next.get(preparer));
            writes = new GuardedWrites(this, growth);
            fields.next.set(preparer, writes);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void createSessionTracker() {
        sessionTracker = RandomSessionIds.forLeader(this, self.areLocalSessionsEnabled());
    }

    /** A write is checked against the uncommitted records, and a read against the committed ones. */
    Guards guards() {
        return Thread.currentThread() instanceof PrepRequestProcessor ? writes.guards() : Guards.of(this);
    }

    @Override
    public boolean authWriteRequest(Request request) {
        return GuardedRequests.skipsEagerCheck(this) || LauncherLearners.finishUnless(super.authWriteRequest(request), this, request);
    }

    @Override
    public void checkACL(ServerCnxn connection, List<ACL> found, int permissions, List<Id> ids, String path, List<ACL> newAcl) throws NoAuthException {
        boolean prepares = Thread.currentThread() instanceof PrepRequestProcessor;
        List<ACL> acl = prepares ? writes.latestAcl(found, permissions, path) : found;
        if (GuardedRequests.check(this, connection, acl, permissions, ids, path)) {
            super.checkACL(connection, acl, permissions, ids, path, newAcl);
        }
        if (prepares && newAcl != null) {
            growth.addAcl(newAcl);
        }
    }

    @Override
    public ProcessTxnResult processTxn(Request request) {
        return GuardedRequests.beforeResponse(this, request, super.processTxn(request));
    }

    /** Before the first guard, any client can set a quota on /zookeeper, which would bind the superuser too. */
    @Override
    public void checkQuota(String path, byte[] oldData, byte[] data, int type) throws QuotaExceededException {
        if (!Guards.isAtOrBelow(path, Guards.PATH)) {
            super.checkQuota(path, oldData, data, type);
        }
    }
}
