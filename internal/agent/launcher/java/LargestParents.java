package dev.zkensemble.launcher;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.server.DataNode;

/** The largest child list and the highest sequence counter of a tree. */
final class LargestParents {
    /** Requests for a znode wait while its children are read, so the size of a longer list is extrapolated. */
    private static final int MAX_NAMES = 20_000;
    private static final int MAX_PATH = 200;

    final Largest childList = new Largest();
    final Largest counter = new Largest();

    /** Returns the values of a tree that may change meanwhile, or null if proceed becomes false. */
    LargestParents rescan(MeasuredTree tree, BooleanSupplier proceed) {
        LargestParents next = new LargestParents();
        for (Map.Entry<String, DataNode> entry : tree.znodes()) {
            if (!proceed.getAsBoolean()) {
                return null;
            }
            DataNode node = entry.getValue();
            synchronized (node) {
                next.childList.offer(entry.getKey(), listBytes(node.getChildren()), childList);
                next.counter.offer(entry.getKey(), node.stat.getCversion(), counter);
            }
        }
        return next;
    }

    private static long listBytes(Set<String> children) {
        long bytes = 0;
        int names = 0;
        for (String name : children) {
            bytes += Integer.BYTES + name.getBytes(StandardCharsets.UTF_8).length;
            if (++names == MAX_NAMES) {
                return bytes * children.size() / names;
            }
        }
        return bytes;
    }

    static final class Largest {
        private long value;
        private long rank;
        private String path = "";

        /** The previous path is preferred by 10%, so that two similar znodes do not alternate in the status. */
        private void offer(String candidate, long size, Largest previous) {
            if (size == 0) {
                return;
            }
            value = Math.max(value, size);
            long weighted = size * (candidate.equals(previous.path) ? 11 : 10);
            if (weighted > rank) {
                rank = weighted;
                path = candidate;
            }
        }

        String json() throws IOException {
            return LargestParents.json(value, path.isEmpty() ? "/" : path);
        }
    }

    /** Returns an agentapi.Largest. */
    static String json(long value, String path) throws IOException {
        StringWriter field = new StringWriter();
        Json.field(field, "path", path.length() > MAX_PATH ? path.substring(0, MAX_PATH) + "..." : path);
        return "{\"value\":" + value + "," + field + "}";
    }
}
