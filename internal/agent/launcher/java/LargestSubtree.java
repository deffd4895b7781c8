package dev.zkensemble.launcher;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.LauncherAccess;

/** Finds the subtree that uses the most heap. It works on a sample, because a table of all subtrees might not fit beside a full tree. */
final class LargestSubtree {
    private static final int SAMPLES = 4096;
    private static final int MAX_DEPTH = 16;

    private LargestSubtree() {}

    /**
     * Returns the largest top-level znode, or its deepest descendant that has most of its parent's heap. The result is "/" if all
     * top-level znodes are small, and empty if proceed becomes false.
     */
    static String find(MeasuredTree tree, String previous, BooleanSupplier proceed) {
        List<String> sample = sample(tree, proceed);
        if (sample == null) {
            return "";
        }
        String path = "";
        for (int depth = 0; depth < MAX_DEPTH; depth++) {
            String largest = null;
            List<String> inside = null;
            double rank = sample.size() * (depth == 0 ? 0.02 : 0.6);
            for (Map.Entry<String, List<String>> child : byChild(path, sample).entrySet()) {
                // The previous path is preferred, so that two similar subtrees do not alternate in the status.
                double weighted = child.getValue().size() * ((previous + "/").startsWith(child.getKey() + "/") ? 1.2 : 1);
                if (weighted > rank) {
                    rank = weighted;
                    largest = child.getKey();
                    inside = child.getValue();
                }
            }
            if (largest == null) {
                break;
            }
            path = largest;
            sample = inside;
        }
        return path.isEmpty() ? "/" : path;
    }

    /** Returns one path for each equal part of the heap. The znodes that have an ACL share its cost. */
    private static List<String> sample(MeasuredTree tree, BooleanSupplier proceed) {
        List<String> sample = new ArrayList<>();
        Map<List<ACL>, Long> shares = new IdentityHashMap<>();
        long step = tree.heapBytes() / SAMPLES + 1;
        long bytes = 0;
        for (Map.Entry<String, DataNode> znode : tree.znodes()) {
            if (!proceed.getAsBoolean()) {
                return null;
            }
            if (shares.size() > SAMPLES) {
                shares.clear();
            }
            bytes += MeasuredTree.costOf(znode.getKey(), znode.getValue()) + shares.computeIfAbsent(LauncherAccess.aclOf(tree, znode.getValue()),
                    acl -> acl == null ? 0 : DataCost.acl(acl) / Math.max(1, LauncherAccess.usersOf(tree, acl)));
            for (; bytes >= step; bytes -= step) {
                sample.add(znode.getKey());
            }
        }
        return sample;
    }

    private static Map<String, List<String>> byChild(String parent, List<String> paths) {
        Map<String, List<String>> children = new HashMap<>();
        for (String path : paths) {
            if (path.length() > parent.length() + 1) {
                int end = path.indexOf('/', parent.length() + 1);
                children.computeIfAbsent(end < 0 ? path : path.substring(0, end), child -> new ArrayList<>()).add(path);
            }
        }
        return children;
    }
}
