package dev.zkensemble.launcher;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.txn.CloseSessionTxn;
import org.apache.zookeeper.txn.CreateContainerTxn;
import org.apache.zookeeper.txn.CreateTTLTxn;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.DeleteTxn;
import org.apache.zookeeper.txn.MultiTxn;
import org.apache.zookeeper.txn.SetACLTxn;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.Txn;
import org.apache.zookeeper.txn.TxnHeader;

/** An unmodified tree that commits seeded valid transactions, also while it writes a snapshot. */
final class History extends DataTree {
    final List<Consumer<DataTree>> log = new ArrayList<>();

    private final Random random;
    private final boolean changingAcls;
    private long session = 1;
    private List<Txn> multi;

    History(long seed) throws IOException {
        random = new Random(seed);
        changingAcls = seed % 2 == 0;
        String quota = "/zookeeper/quota/q";
        for (String path : List.of("/q", quota, quota + "/zookeeper_limits", quota + "/zookeeper_stats")) {
            commit(OpCode.create, new CreateTxn(path, "count=0,bytes=0".getBytes(StandardCharsets.UTF_8), acl(), false, nextCversion(path)));
        }
    }

    @Override
    public void serializeNodeData(OutputArchive archive, String path, DataNode node) throws IOException {
        super.serializeNodeData(archive, path, node);
        advance(random.nextInt(12));
    }

    void advance(int steps) throws IOException {
        for (int i = 0; i < steps; i++) {
            int kind = random.nextInt(20);
            if (kind == 0) {
                commit(OpCode.closeSession, new CloseSessionTxn(new ArrayList<>(getEphemerals(session))));
                session++;
            } else if (kind < 4) {
                commitMulti();
            } else if (kind < 8) {
                String path = kind == 4 ? "/q" : path();
                if (getNode(path) != null) {
                    commit(OpCode.setACL, new SetACLTxn(path, acl(), getNode(path).stat.getAversion() + 1));
                }
            } else {
                change(path());
            }
        }
    }

    private void commitMulti() throws IOException {
        multi = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            change(path());
        }
        append(header(OpCode.multi), new MultiTxn(multi));
        multi = null;
    }

    private void change(String path) throws IOException {
        DataNode node = getNode(path);
        if (node == null) {
            create(path);
        } else if (random.nextBoolean()) {
            commit(OpCode.setData, new SetDataTxn(path, data(), node.stat.getVersion() + 1));
        } else {
            delete(path);
        }
    }

    private void create(String path) throws IOException {
        if (getNode(parent(path)) == null) {
            create(parent(path));
        }
        if (getNode(parent(path)) == null || getEphemerals(session).contains(parent(path))) {
            return;
        }
        int kind = random.nextInt(6);
        if (kind == 0) {
            commit(OpCode.createContainer, new CreateContainerTxn(path, data(), acl(), nextCversion(path)));
        } else if (kind == 1) {
            commit(OpCode.createTTL, new CreateTTLTxn(path, data(), acl(), nextCversion(path), 1000));
        } else {
            int type = kind == 2 && multi == null ? OpCode.create2 : OpCode.create; // 3.7 has no create2 in a multi
            commit(type, new CreateTxn(path, data(), acl(), kind == 3, nextCversion(path)));
        }
    }

    private void delete(String path) throws IOException {
        for (String child : new ArrayList<>(getNode(path).getChildren())) {
            delete(path + "/" + child);
        }
        commit(getContainers().contains(path) ? OpCode.deleteContainer : OpCode.delete, new DeleteTxn(path));
    }

    private void commit(int type, Record txn) throws IOException {
        TxnHeader header = header(type);
        if (processTxn(header, txn).err != 0) {
            throw new IllegalStateException("invalid transaction " + txn);
        }
        if (multi == null) {
            append(header, txn);
            return;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        txn.serialize(BinaryOutputArchive.getArchive(bytes), "txn");
        multi.add(new Txn(type, bytes.toByteArray()));
    }

    private void append(TxnHeader header, Record txn) {
        log.add(tree -> tree.processTxn(header, txn));
    }

    private TxnHeader header(int type) {
        return new TxnHeader(session, 0, log.size() + 1, log.size(), type);
    }

    private String path() {
        StringBuilder path = new StringBuilder("/q");
        for (int depth = random.nextInt(4); depth >= 0; depth--) {
            path.append('/').append(random.nextInt(3));
        }
        return path.toString();
    }

    private static String parent(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }

    private int nextCversion(String path) {
        return getNode(parent(path)).stat.getCversion() + 1;
    }

    private byte[] data() {
        byte[] data = new byte[random.nextInt(8)];
        random.nextBytes(data);
        return data;
    }

    /** One of these ACLs equals the launcher's placeholder. */
    private List<ACL> acl() {
        int user = changingAcls ? random.nextInt(12) : 1;
        return List.of(user == 0 ? new ACL(0, ZooDefs.Ids.ANYONE_ID_UNSAFE) : new ACL(ZooDefs.Perms.ALL, new Id("sasl", "user" + user)));
    }
}
