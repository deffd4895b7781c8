package dev.zkensemble.launcher;

import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.LauncherAccess;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.RequestProcessor;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.txn.DeleteTxn;
import org.apache.zookeeper.txn.MultiTxn;
import org.apache.zookeeper.txn.SetACLTxn;
import org.apache.zookeeper.txn.Txn;
import org.apache.zookeeper.txn.TxnHeader;

/**
 * Follows the records and ACLs that the leader has yet to commit, and refuses the writes that its ACL check cannot judge.
 * It runs in the leader's one thread that prepares requests, before the proposal.
 */
final class GuardedWrites implements RequestProcessor {
    private final ZooKeeperServer server;
    private final RequestProcessor next;
    /** The guards after the last transaction that changed a record, and its zxid. */
    private Guards prepared;
    private long preparedAt = Long.MIN_VALUE;
    private long lastZxid = Long.MIN_VALUE;
    /** Is null until this leader has accepted a setACL on the root. */
    private List<ACL> rootAcl;

    GuardedWrites(ZooKeeperServer server, RequestProcessor next) {
        this.server = server;
        this.next = next;
    }

    /** Returns the guards that the next transaction will find. */
    Guards guards() {
        return preparedAt > server.getZKDatabase().getDataTreeLastProcessedZxid() ? prepared : Guards.of(server);
    }

    /** Corrects the ACL that ZooKeeper has found. A create or delete looks for the root's pending change under an empty path, so it misses a setACL. */
    List<ACL> latestAcl(List<ACL> found, int permissions, String path) {
        boolean ofParent = permissions == Perms.CREATE || permissions == Perms.DELETE;
        return rootAcl != null && ofParent && path != null && path.lastIndexOf('/') == 0 ? rootAcl : found;
    }

    @Override
    public void processRequest(Request request) throws RequestProcessorException {
        List<String> records = new ArrayList<>(0);
        if (request.getHdr() != null) {
            discardIfFailed(request.getHdr());
            if (request.getTxn() instanceof SetACLTxn) {
                LauncherAccess.recordPreparedAcl(server, (SetACLTxn) request.getTxn());
            }
            if (!new Caller(server, request).isSuperuser()) {
                check(request, guards());
            } else {
                writesOf(request).stream().map(write -> write.path).filter(Guards::isRecord).forEach(records::add);
            }
        }
        next.processRequest(request); // which can still refuse it
        if (request.getTxn() instanceof SetACLTxn && ((SetACLTxn) request.getTxn()).getPath().equals("/")) {
            rootAcl = ((SetACLTxn) request.getTxn()).getAcl();
        }
        if (!records.isEmpty()) {
            prepared = guards().reload(records, path -> LauncherAccess.preparedDataOf(server, path));
            preparedAt = request.getHdr().getZxid();
        }
    }

    /**
     * ZooKeeper keeps the pending changes of a multi that ends with an unexpected exception, so the parent of a chroot could
     * appear to be empty. A request that cannot be parsed has the zxid of the one before it.
     */
    private void discardIfFailed(TxnHeader header) {
        if (header.getType() == OpCode.error && header.getZxid() > lastZxid) {
            LauncherAccess.discardChanges(server, header.getZxid());
        }
        lastZxid = Math.max(lastZxid, header.getZxid());
    }

    private void check(Request request, Guards guards) {
        if (request.type == OpCode.deleteContainer) {
            if (refusesDeleteContainer(request, guards)) {
                Refusal.apply(server, request, 0, Code.NOAUTH);
                request.setException(new KeeperException.NoAuthException());
            }
        } else if (!guards.isEmpty()) {
            // Only the transaction shows that the znode was missing, and the name of a sequential one.
            List<Write> writes = writesOf(request);
            for (int i = 0; i < writes.size(); i++) {
                if (writes.get(i).znodes > 0 && guards.isChroot(writes.get(i).path)) {
                    Refusal.apply(server, request, operationOf(request, i), Code.NOAUTH);
                    return;
                }
            }
        }
    }

    /** This request is meant for the leader's own use, without a session. ZooKeeper lets any client delete any empty znode with it. */
    private static boolean refusesDeleteContainer(Request request, Guards guards) {
        String path = request.getTxn() instanceof DeleteTxn ? ((DeleteTxn) request.getTxn()).getPath() : "";
        return request.sessionId == 0 ? guards.isChroot(path) : !guards.isEmpty() || !guards.permit(Caller.ANONYMOUS, Perms.DELETE, path);
    }

    private List<Write> writesOf(Request request) {
        List<Write> writes = new ArrayList<>();
        if (request.type != OpCode.closeSession) {
            Write.forEach(server.getZKDatabase().getDataTree(), request.getHdr(), request.getTxn(), writes::add);
        }
        return writes;
    }

    /** Returns the position of a write in its multi, which can also have checks. */
    private static int operationOf(Request request, int write) {
        if (request.getTxn() instanceof MultiTxn) {
            List<Txn> operations = ((MultiTxn) request.getTxn()).getTxns();
            for (int i = 0, earlier = 0; i < operations.size(); i++) {
                if (operations.get(i).getType() != OpCode.check && earlier++ == write) {
                    return i;
                }
            }
        }
        return 0;
    }

    @Override
    public void shutdown() {
        next.shutdown();
    }
}
