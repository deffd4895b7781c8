package dev.zkensemble.launcher;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.txn.CreateContainerTxn;
import org.apache.zookeeper.txn.CreateTTLTxn;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.DeleteTxn;
import org.apache.zookeeper.txn.SetACLTxn;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.TxnHeader;

/** Compares the estimate of a tree with the live heap, and with that of a loaded copy. It prints the estimates in percent. */
final class DataEstimate {
    private static final long FILL = 64 << 20;
    private static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;
    private static ProtectedTree tree;
    private static long zxid;

    private DataEstimate() {}

    public static void main(String[] args) throws IOException {
        compareWithCopies();
        fill("tiny", n -> create(item(n), 0, OPEN, 0));
        fill("1kB", n -> create(item(n), 1000, OPEN, 0));
        fill("100kB", n -> create(item(n), 100_000, OPEN, 0));
        fill("520kB", n -> create(item(n), 520_000, OPEN, 0));
        fill("600kB", n -> create(item(n), 600_000, OPEN, 0));
        fill("wide-paths", n -> create(item(n) + "\u4e16".repeat(200), 0, OPEN, 0));
        fill("ephemerals", n -> create(item(n), 0, OPEN, 1 + n / 1000));
        fill("short-ACLs", n -> create(item(n), 0, acl(n, 1), 0));
        fill("long-ACLs", n -> create(item(n), 0, acl(n, 100), 0));
        fill("parents", n -> create(n % 2 == 0 ? item(n) : item(n - 1) + "/child", 0, OPEN, 0));
        fill("drained-queues", n -> {
            create(item(n), 10_000, OPEN, 0);
            int children = n % 50 == 0 ? 8000 : 0;
            IntStream.range(0, children).forEach(child -> create(item(n) + "/" + child, 0, OPEN, 0));
            IntStream.range(1, children).forEach(child -> apply(OpCode.delete, 1, new DeleteTxn(item(n) + "/" + child)));
        });
        fill("released-locks", n -> {
            create(item(n), 0, OPEN, 0);
            create(item(n) + "/lock", 0, OPEN, 1);
            apply(OpCode.delete, 1, new DeleteTxn(item(n) + "/lock"));
        });
    }

    private static void fill(String name, IntConsumer add) {
        tree = new ProtectedTree();
        create("/leak", 0, OPEN, 0);
        long before = liveHeap();
        for (int n = 0; tree.heapBytes() < FILL; n++) {
            add.accept(n);
        }
        System.out.println(name + " " + 100 * tree.heapBytes() / (liveHeap() - before) + " " + LargestSubtree.find(tree, "", () -> true));
    }

    private static long liveHeap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** Many of the random transactions fail, as they do in a replay. */
    private static void compareWithCopies() throws IOException {
        tree = new ProtectedTree();
        Random random = new Random(1);
        apply(OpCode.setACL, 1, new SetACLTxn("/", OPEN, 1)); // its first ACL is in no table
        for (int step = 1; step <= 20_000; step++) {
            String path = "/" + random.nextInt(8) + (random.nextBoolean() ? "" : "/" + "\u00e9".repeat(1 + 3000 * random.nextInt(4)));
            byte[] data = random.nextBoolean() ? null : new byte[random.nextInt(100)];
            List<ACL> acl = random.nextBoolean() ? OPEN : acl(random.nextInt(6), 2);
            long session = 1 + random.nextInt(2);
            int kind = random.nextInt(12);
            if (tree.getNode(path) == null && kind < 3) {
                apply(OpCode.createContainer, session, new CreateContainerTxn(path, data, acl, -1));
            } else if (tree.getNode(path) == null && kind < 5) {
                apply(OpCode.createTTL, session, new CreateTTLTxn(path, data, acl, -1, 1000));
            } else if (tree.getNode(path) == null && kind < 10) {
                apply(OpCode.create, session, new CreateTxn(path, data, acl, path.length() > 2, -1));
            } else if (kind < 4) {
                apply(OpCode.setACL, session, new SetACLTxn(path, acl, step));
            } else if (kind < 7) {
                apply(OpCode.setData, session, new SetDataTxn(path, data, 2 * step));
            } else if (kind == 7 && step % 10 == 0) {
                apply(OpCode.closeSession, session, null);
            } else if (MeasuredTree.childrenCost(tree.getNode(path)) == 0) {
                apply(OpCode.delete, session, new DeleteTxn(path));
            }
            if (step % 200 == 0) {
                compareWithCopy();
            }
        }
    }

    private static void compareWithCopy() throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        tree.serialize(BinaryOutputArchive.getArchive(snapshot), "tree");
        ProtectedTree copy = new ProtectedTree();
        copy.deserialize(BinaryInputArchive.getArchive(new ByteArrayInputStream(snapshot.toByteArray())), "tree");
        for (Map.Entry<String, DataNode> znode : tree.znodes()) {
            DataNode loaded = copy.getNode(znode.getKey());
            if (!loaded.stat.equals(znode.getValue().stat) || !copy.getACL(loaded).equals(tree.getACL(znode.getValue()))) {
                throw new AssertionError("the snapshot has changed " + znode.getKey());
            }
        }
        if (!describe(copy).equals(describe(tree))) {
            throw new AssertionError("the tree has " + describe(tree) + ", and its copy " + describe(copy));
        }
    }

    private static String describe(ProtectedTree measured) {
        return List.of(measured.heapBytes(), measured.lockBytes(), measured.ephemerals().recordBytes(1)).toString();
    }

    private static String item(int n) {
        return "/leak/item-" + (1_000_000_000 + n);
    }

    /** Each entry has its own strings, as after a request. */
    private static List<ACL> acl(int n, int entries) {
        List<ACL> acl = new ArrayList<>();
        for (int i = 0; i < entries; i++) {
            acl.add(new ACL(ZooDefs.Perms.ALL, new Id(new String("digest".toCharArray()), "user" + n + "-" + i + ":" + "x".repeat(28))));
        }
        return acl;
    }

    private static void create(String path, int bytes, List<ACL> acl, long owner) {
        apply(OpCode.create, owner, new CreateTxn(path, new byte[bytes], acl, owner != 0, -1));
    }

    private static void apply(int type, long session, Record txn) {
        tree.processTxn(new TxnHeader(session, 0, ++zxid, 3 * zxid, type), txn);
    }
}
