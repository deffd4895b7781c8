package dev.zkensemble.launcher;

import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.quorum.QuorumPeer;

/** A peer that uses {@link ProtectedDatabase} and {@link ElectionConnections}, and reports its state to the agent. */
final class ProtectedPeer extends QuorumPeer {
    private volatile ProtectedDatabase database;

    ProtectedPeer() throws SaslException {}

    @Override
    public void setZKDatabase(ZKDatabase unused) {
        database = new ProtectedDatabase(getTxnFactory());
        super.setZKDatabase(database);
        Report.PROTECTED.write("");
    }

    @Override
    public void run() {
        ElectionConnections.maintain(this);
        super.run();
    }

    @Override
    public void setZabState(ZabState state) {
        if (state == ZabState.BROADCAST && database != null) {
            database.tree().lostAcl().ifPresent(Report.LOST_ACL::write);
        }
        super.setZabState(state);
    }
}
