package dev.zkensemble.launcher;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.ZKDatabase;

/** Bytes that wait for a client. A part that several queues share is counted once. */
final class ResponsePart {
    enum Kind {
        /** The start of a packet, in one queue. */
        START,
        /** A whole packet or its end, in one queue. */
        END,
        /** A whole watch event, which all its watchers share. */
        EVENT,
        /** A piece of a large response, which equal responses share. */
        CHUNK,
        /** A znode's own array. */
        DATA,
        /** Names of a very long listing, which refer to the tree's strings and are serialized when they are sent. */
        NAMES,
        /** The request to close the connection after the earlier parts. */
        CLOSE
    }

    /** G1 gives an array of at least half a region whole regions. This is their size in a heap of up to 2 GiB. */
    private static final int REGION = 1 << 20;
    private static final AtomicIntegerFieldUpdater<ResponsePart> USERS = AtomicIntegerFieldUpdater.newUpdater(ResponsePart.class, "users");
    private static final Map<ResponsePart, ResponsePart> QUEUED = new ConcurrentHashMap<>();
    private static final AtomicLong SHARED_BYTES = new AtomicLong();

    final Kind kind;
    final int length;
    private final byte[] bytes;
    private final String[] names;
    /** The znode of DATA, or the parent of NAMES. */
    private final String path;
    private final int hash;
    private volatile int users;

    ResponsePart(Kind kind, byte[] bytes) {
        this(kind, bytes, null, null, kind == Kind.CHUNK ? checksum(bytes) : 0);
    }

    ResponsePart(String path, byte[] data) {
        this(Kind.DATA, data, null, path, System.identityHashCode(data));
    }

    ResponsePart(String parent, String[] names) {
        this(Kind.NAMES, null, names, parent, Arrays.hashCode(names));
    }

    private ResponsePart(Kind kind, byte[] bytes, String[] names, String path, int hash) {
        this.kind = kind;
        this.bytes = bytes;
        this.path = path;
        this.hash = hash;
        this.names = names;
        length = content().length;
    }

    byte[] content() {
        return names == null ? bytes : ResponseEncoder.serialize(names);
    }

    private static int checksum(byte[] bytes) {
        CRC32 sum = new CRC32();
        sum.update(bytes);
        return (int) sum.getValue();
    }

    /** Returns the heap of the shared parts in all queues. */
    static long sharedBytes() {
        return SHARED_BYTES.get();
    }

    /** Returns how much of that the tree uses anyway, because the znodes have not changed. */
    static long bytesInTree(ZKDatabase database) {
        long total = 0;
        for (ResponsePart part : QUEUED.keySet()) {
            DataNode node = part.path == null ? null : database.getNode(part.firstZnode());
            total += node != null && (part.names != null || node.getData() == part.bytes) ? part.contentCost() : 0;
        }
        return total;
    }

    private String firstZnode() {
        return names == null ? path : (path.equals("/") ? "" : path) + "/" + names[0];
    }

    boolean endsPacket() {
        return kind == Kind.END || kind == Kind.EVENT;
    }

    private boolean isLarge() {
        return kind == Kind.CHUNK || kind == Kind.DATA || kind == Kind.NAMES;
    }

    private boolean isShared() {
        return isLarge() || kind == Kind.EVENT;
    }

    private long cost() {
        return HeapBudget.OBJECT + contentCost() + (names != null ? (long) Integer.BYTES * names.length : path != null ? path.length() : 0);
    }

    private long contentCost() {
        if (names != null) {
            return length + (long) HeapBudget.OBJECT * names.length;
        }
        return length < REGION / 2 ? length : (length / REGION + 1L) * REGION;
    }

    /** Returns the heap that each queue needs for this part, with its slot in an array that grows by doubling. */
    long queueCost() {
        return Long.BYTES + (isShared() ? 0 : cost());
    }

    /** Returns the part to queue, which can be an equal one that is already queued. */
    ResponsePart retain() {
        ResponsePart part = isLarge() ? QUEUED.computeIfAbsent(this, self -> self) : this;
        if (isShared() && USERS.getAndIncrement(part) == 0) {
            SHARED_BYTES.addAndGet(part.cost());
        }
        return part;
    }

    void release() {
        if (isShared() && USERS.decrementAndGet(this) == 0) {
            SHARED_BYTES.addAndGet(-cost());
            if (isLarge()) {
                QUEUED.remove(this);
            }
        }
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof ResponsePart) || ((ResponsePart) other).kind != kind) {
            return false;
        }
        ResponsePart part = (ResponsePart) other;
        return kind == Kind.DATA ? part.bytes == bytes : Arrays.equals(part.bytes, bytes) && Arrays.equals(part.names, names);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
