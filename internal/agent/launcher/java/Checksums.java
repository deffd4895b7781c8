package dev.zkensemble.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.BitSet;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.NodeHashMap;
import org.apache.zookeeper.server.quorum.QuorumPeer;

/**
 * Answers one request of the protocol in agentapi/checksums.go. It reads the tree while transactions change it, and
 * locks one znode at a time. No lock is held while it writes to the socket.
 */
final class Checksums {
    private static final int BUCKETS = 1 << 16;
    private static final int UNLISTED = 1;
    private static final int UNREACHABLE = 2;
    private static final int LOST_ACL = 4;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The scan works for this long, and then rests as long, so that requests get a CPU and a CPU limit is reached later. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Internals server;
    private final DataOutputStream out;
    private final DataTree tree;
    private final long zxid;
    private final BitSet selected;
    private final ZnodeHash hash;
    private final long[] sums = new long[BUCKETS];
    private final BitSet defective = new BitSet(BUCKETS);
    private long scanned;
    private long nextProgress = System.nanoTime();
    private long nextRest = System.nanoTime();

    private Checksums(Internals server, DataOutputStream out, long zxid, BitSet selected) throws IllegalAccessException {
        this.server = server;
        this.out = out;
        this.tree = server.tree();
        this.zxid = zxid;
        this.selected = selected;
        this.hash = new ZnodeHash(tree, zxid);
    }

    /** The words are "checksums", "sums" or "znodes", the zxid and the selected buckets. */
    static void answer(QuorumPeer peer, String[] words, DataOutputStream out) throws IOException {
        try {
            BitSet selected = BitSet.valueOf(Base64.getDecoder().decode(words[3]));
            new Checksums(new Internals(peer), out, Long.parseLong(words[2]), selected).scan(words[1].equals("znodes"));
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            out.writeByte('e');
            writeText(out, e instanceof IllegalStateException ? String.valueOf(e.getMessage()) : e.toString());
        }
        out.flush();
    }

    private void scan(boolean eachZnode) throws IOException, ReflectiveOperationException {
        long compared = 0;
        requireSameTree();
        for (Map.Entry<String, DataNode> entry : ((NodeHashMap) Internals.field(DataTree.class, "nodes").get(tree)).entrySet()) {
            String path = entry.getKey();
            if (path.isEmpty()) { // an alias of the root
                continue;
            }
            advance();
            int bucket = bucketOf(path);
            if (!selected.get(bucket) || !hash.read(path, entry.getValue())) {
                continue;
            }
            compared++;
            int flags = (isListed(path) ? 0 : UNLISTED) | (hash.lostAcl ? LOST_ACL : 0);
            if (eachZnode) {
                writeZnode(path, flags);
            } else {
                sums[bucket] += hash.value;
                if (flags != 0) {
                    defective.set(bucket);
                }
            }
        }
        requireSameTree();
        writeSums();
        out.writeByte('.');
        out.writeLong(compared);
    }

    /** The zxid is the seed, so that paths which share a bucket in one comparison do not in the next. */
    private int bucketOf(String path) {
        long mixed = zxid;
        for (int i = 0; i < path.length(); i++) {
            mixed = (Long.rotateLeft(mixed, 23) ^ path.charAt(i)) * 0x9E3779B97F4A7C15L;
        }
        return (int) (mixed >>> 48);
    }

    /** A server that stops serving may load another tree, and needs the memory of this one. */
    private void requireSameTree() throws IllegalAccessException {
        if (!server.serves() || server.tree() != tree) {
            throw new IllegalStateException("the server is not part of a quorum");
        }
    }

    /** Is called before each znode. The write fails if the caller has disconnected, which ends the scan. */
    private void advance() throws IOException, IllegalAccessException {
        long now = System.nanoTime();
        if (now - nextRest >= 0) {
            LockSupport.parkNanos(TURN_NANOS);
            nextRest = System.nanoTime() + TURN_NANOS;
        }
        if (now - nextProgress >= 0) {
            requireSameTree();
            out.writeByte('p');
            out.writeLong(scanned);
            out.flush();
            nextProgress = System.nanoTime() + PROGRESS_NANOS;
        }
        scanned++;
    }

    private void writeSums() throws IOException {
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            if (sums[bucket] != 0 || defective.get(bucket)) {
                out.writeByte('s');
                out.writeShort(bucket);
                out.writeLong(sums[bucket]);
                out.writeBoolean(defective.get(bucket));
            }
        }
    }

    private void writeZnode(String path, int flags) throws IOException, IllegalAccessException {
        long hidden = (flags & UNLISTED) == 0 ? 0 : countSubtree(path);
        out.writeByte('z');
        out.writeByte(flags | (isReachable(path) ? 0 : UNREACHABLE));
        out.writeLong(hash.value);
        out.writeLong(hidden);
        writeText(out, path);
    }

    private boolean isListed(String path) {
        if (path.length() == 1) {
            return true;
        }
        int slash = path.lastIndexOf('/');
        DataNode parent = tree.getNode(path.substring(0, slash));
        if (parent == null) {
            return false;
        }
        String name = path.substring(slash + 1);
        synchronized (parent) {
            return parent.getChildren().contains(name);
        }
    }

    private boolean isReachable(String path) {
        for (String ancestor = path; !ancestor.isEmpty(); ancestor = ancestor.substring(0, ancestor.lastIndexOf('/'))) {
            if (!isListed(ancestor)) {
                return false;
            }
        }
        return true;
    }

    /** Counts a znode and those that listings lead to from it. */
    private long countSubtree(String root) throws IOException, IllegalAccessException {
        long count = 0;
        Deque<String> pending = new ArrayDeque<>();
        for (String path = root; path != null; path = pending.pollLast()) {
            advance();
            DataNode node = tree.getNode(path);
            if (node == null) {
                continue;
            }
            String[] children;
            synchronized (node) {
                count += hash.isNew(node.stat.getCzxid()) ? 0 : 1;
                children = node.getChildren().toArray(new String[0]);
            }
            for (String child : children) {
                pending.add(path + "/" + child);
            }
        }
        return count;
    }

    private static void writeText(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }
}
