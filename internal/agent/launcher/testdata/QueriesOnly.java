package dev.zkensemble.launcher;

import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** A server that answers the agent's queries but keeps ZooKeeper's replay defects, so that tests can damage its tree. */
public final class QueriesOnly extends QuorumPeerMain {
    private QueriesOnly() {}

    /** The last argument is zoo.cfg. */
    public static void main(String[] args) {
        try {
            new QueriesOnly().initializeAndRun(new String[] {args[args.length - 1]});
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    protected QuorumPeer getQuorumPeer() throws SaslException {
        QuorumPeer peer = super.getQuorumPeer();
        QueryListener.start(peer);
        Report.PROTECTED.write("");
        return peer;
    }
}
