import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.DeleteTxn;
import org.apache.zookeeper.txn.SetACLTxn;
import org.apache.zookeeper.txn.TxnHeader;

/**
 * Shows two ways in which ZooKeeper loses a committed change when it replays transactions over a fuzzy snapshot,
 * as it does at a restart and after SNAP or TRUNC. It needs Java 11 and a ZooKeeper distribution, and no server:
 *
 * <pre>java -cp 'apache-zookeeper-3.9.7-bin/lib/*' FuzzySnapshotReplay.java</pre>
 *
 * <p>Child: the replayed delete of /a leaves /a/c in the node map. Since ZOOKEEPER-4846, createNode finds it there
 * and throws NodeExists before it adds the name to the new /a. The next snapshot omits /a/c.
 *
 * <p>ACL (ZOOKEEPER-4689): the ACL table is written before the znodes, so they can refer to a key that it lacks.
 * The replay assigns that key again, and the next setACL releases a reference that was never counted.
 *
 * <p>The exit code is the number of defects found.
 */
public final class FuzzySnapshotReplay {
    private FuzzySnapshotReplay() {}

    public static void main(String[] args) throws IOException {
        int defects = check("child", tree -> {
            tree.processTxn(header(3, OpCode.delete), new DeleteTxn("/a"));
            create(tree, 4, "/a", 3);
            create(tree, 5, "/a/c", 1);
        }, tree -> tree.getNode("/a").getChildren().toString());

        List<ACL> acl = List.of(new ACL(ZooDefs.Perms.ALL, new Id("sasl", "app")));
        defects += check("ACL", tree -> {
            tree.processTxn(header(3, OpCode.setACL), new SetACLTxn("/a", acl, 1));
            tree.processTxn(header(4, OpCode.setACL), new SetACLTxn("/b", acl, 1));
        }, tree -> tree.getACL(tree.getNode("/a")).get(0).getId().getId());
        System.exit(defects);
    }

    /** Commits transactions while the leader writes a snapshot, and replays them on a follower that loads it. */
    private static int check(String name, Consumer<DataTree> transactions, Function<DataTree, String> read) throws IOException {
        DataTree leader = new DataTree();
        create(leader, 1, "/a", 1);
        create(leader, 2, "/b", 2);
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        leader.serializeAcls(BinaryOutputArchive.getArchive(snapshot));
        transactions.accept(leader);
        leader.serializeNodes(BinaryOutputArchive.getArchive(snapshot));

        DataTree follower = new DataTree();
        follower.deserialize(BinaryInputArchive.getArchive(new ByteArrayInputStream(snapshot.toByteArray())), "tree");
        String actual;
        try {
            transactions.accept(follower);
            actual = read.apply(follower);
        } catch (RuntimeException e) {
            actual = e.toString();
        }
        String expected = read.apply(leader);
        boolean lost = !expected.equals(actual);
        System.out.printf("%s %s: the leader has %s, the follower has %s%n", name, lost ? "LOST" : "kept", expected, actual);
        return lost ? 1 : 0;
    }

    private static void create(DataTree tree, long zxid, String path, int parentCVersion) {
        tree.processTxn(header(zxid, OpCode.create), new CreateTxn(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, false, parentCVersion));
    }

    private static TxnHeader header(long zxid, int type) {
        return new TxnHeader(1, 0, zxid, 0, type);
    }
}
