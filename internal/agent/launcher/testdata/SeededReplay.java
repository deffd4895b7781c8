package dev.zkensemble.launcher;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;

/** Replays seeded histories over fuzzy snapshots. The arguments are the first seed and the number of seeds. */
final class SeededReplay {
    private SeededReplay() {}

    public static void main(String[] args) throws IOException, KeeperException, ReflectiveOperationException {
        System.setProperty("zookeeper.extendedTypesEnabled", "true");
        SelfTest.run();
        checkDivergedZnodeIsKept();
        long first = Long.parseLong(args[0]);
        int unprotectedFailures = 0;
        for (long seed = first; seed < first + Long.parseLong(args[1]); seed++) {
            String difference = replay(seed, ProtectedTree::new);
            if (!difference.isEmpty()) {
                throw new AssertionError("seed " + seed + ": " + difference);
            }
            unprotectedFailures += replay(seed, DataTree::new).isEmpty() ? 0 : 1;
        }
        System.out.println("failures without protection: " + unprotectedFailures);
    }

    /** A leader that has lost /a can create it again. That must not delete the subtree of a server that has it. */
    private static void checkDivergedZnodeIsKept() throws KeeperException {
        DataTree tree = new ProtectedTree();
        tree.createNode("/a", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, 1, 1, 0);
        try {
            tree.createNode("/a", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, 2, 2, 0);
        } catch (KeeperException.NodeExistsException expected) {
            return;
        }
        throw new AssertionError("an older znode was replaced");
    }

    /** Returns the first difference between the copy and the source, or an empty string. */
    private static String replay(long seed, Supplier<DataTree> newTree) throws IOException {
        History source = new History(seed);
        source.advance(40);
        int start = source.log.size() - (int) (seed % 3); // a leader can also resend transactions from before the snapshot
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        source.serialize(BinaryOutputArchive.getArchive(snapshot), "tree");
        try {
            DataTree copy = load(snapshot, newTree);
            for (int i = start; i < source.log.size(); i++) {
                if (seed % 5 == 0 && i == (start + source.log.size()) / 2) { // a snapshot and a restart during the replay
                    snapshot.reset();
                    copy.serialize(BinaryOutputArchive.getArchive(snapshot), "tree");
                    copy = load(snapshot, newTree);
                }
                source.log.get(i).accept(copy);
            }
            return difference(source, copy);
        } catch (RuntimeException e) {
            return e.toString();
        }
    }

    private static DataTree load(ByteArrayOutputStream snapshot, Supplier<DataTree> newTree) throws IOException {
        DataTree tree = newTree.get();
        tree.deserialize(BinaryInputArchive.getArchive(new ByteArrayInputStream(snapshot.toByteArray())), "tree");
        return tree;
    }

    private static String difference(DataTree source, DataTree copy) {
        List<String> want = describe(source);
        List<String> got = describe(copy);
        for (int i = 0; i < want.size(); i++) {
            if (!want.get(i).equals(got.get(i))) {
                return "got " + got.get(i) + ", want " + want.get(i);
            }
        }
        return copy instanceof ProtectedTree ? ((ProtectedTree) copy).lostAcl().map(path -> "false report for " + path).orElse("") : "";
    }

    private static List<String> describe(DataTree tree) {
        List<String> lines = new ArrayList<>();
        describe(tree, "", lines);
        TreeSet<String> ephemerals = new TreeSet<>();
        tree.getEphemerals().forEach((session, paths) -> paths.forEach(path -> ephemerals.add(session + path)));
        lines.add("indexes " + ephemerals + new TreeSet<>(tree.getContainers()) + new TreeSet<>(tree.getTtls()));
        lines.add("znodes " + tree.getNodeCount() + ", ACLs " + tree.aclCacheSize() + ", digest " + tree.getTreeDigest());
        return lines;
    }

    private static void describe(DataTree tree, String path, List<String> lines) {
        DataNode node = tree.getNode(path);
        TreeSet<String> children = new TreeSet<>(node.getChildren());
        lines.add(path + " " + children + Arrays.toString(node.getData()) + tree.getACL(node) + node.stat);
        children.forEach(child -> describe(tree, path + "/" + child, lines));
    }
}
