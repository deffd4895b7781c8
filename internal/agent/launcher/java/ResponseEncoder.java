package dev.zkensemble.launcher;

import dev.zkensemble.launcher.ResponsePart.Kind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.WatcherEvent;

/** Serializes a response into parts that queues can share. The bytes are the same as ZooKeeper's. */
final class ResponseEncoder extends OutputStream {
    /** The packet's length, and the xid, zxid and error code. */
    private static final int HEADER = 20;
    private static final int CHUNK = 64 << 10;
    private static final ResponsePart END = new ResponsePart(Kind.END, new byte[0]);
    /** Replaces ZooKeeper's cache for large listings. It only saves time, so each garbage collection may empty it. */
    private static final AtomicReferenceArray<WeakReference<Listing>> LISTINGS = new AtomicReferenceArray<>(512);
    /** ZooKeeper sends an event to all its watchers in a row. */
    private static volatile Event lastEvent;

    /** A response would need more heap than it may have. */
    static final class TooLargeException extends IOException {
        private static final long serialVersionUID = 1;
    }

    private static final class Listing {
        final String path;
        final Stat stat;
        final List<ResponsePart> chunks;

        Listing(String path, Stat stat, List<ResponsePart> chunks) {
            this.path = path;
            this.stat = stat;
            this.chunks = chunks;
        }
    }

    private static final class Event {
        final long zxid;
        final WatcherEvent record;
        final List<ResponsePart> packet;

        Event(ReplyHeader header, WatcherEvent record) throws IOException {
            this.zxid = header.getZxid();
            this.record = record;
            List<ResponsePart> parts = packet(header, record);
            packet = parts.size() > 1 ? parts : Collections.singletonList(new ResponsePart(Kind.EVENT, parts.get(0).content()));
        }
    }

    private final List<ResponsePart> chunks = new ArrayList<>();
    private byte[] buffer = new byte[128];
    private int count;

    private ResponseEncoder(Record record) throws IOException {
        if (record != null) {
            BinaryOutputArchive.getArchive(this).writeRecord(record, null);
        }
    }

    /** Reports whether a response may enter ZooKeeper's caches, which keep 400 of any size, also of deleted znodes. */
    static boolean isCacheable(Record record, String path) {
        if (path == null) {
            return false;
        }
        long size = path.length();
        if (record instanceof GetDataResponse) {
            byte[] data = ((GetDataResponse) record).getData();
            size += data == null ? 0 : data.length;
        } else if (record instanceof GetChildren2Response) {
            List<String> children = ((GetChildren2Response) record).getChildren();
            for (int i = 0; i < children.size() && size <= HeapBudget.LARGE; i++) {
                size += Integer.BYTES + children.get(i).length();
            }
        }
        return size <= HeapBudget.LARGE;
    }

    static List<ResponsePart> event(ReplyHeader header, WatcherEvent record) throws IOException {
        Event event = lastEvent;
        if (event == null || event.zxid != header.getZxid() || !event.record.equals(record)) {
            event = new Event(header, record);
            lastEvent = event;
        }
        return event.packet;
    }

    /** Only getData and getChildren2 have a path. */
    static List<ResponsePart> response(ReplyHeader header, Record record, String path) throws IOException {
        if (path != null && record instanceof GetDataResponse && ((GetDataResponse) record).getData() != null) {
            return data(header, (GetDataResponse) record, path);
        }
        if (path != null && record instanceof GetChildren2Response) {
            return listing(header, (GetChildren2Response) record, path);
        }
        return packet(header, record);
    }

    /** A write replaces a znode's array, and never changes it. */
    private static List<ResponsePart> data(ReplyHeader header, GetDataResponse record, String path) throws IOException {
        byte[] data = record.getData();
        ResponseEncoder stat = new ResponseEncoder(record.getStat());
        byte[] start = start(header, Integer.BYTES + data.length + stat.count, Integer.BYTES).putInt(data.length).array();
        return Arrays.asList(new ResponsePart(Kind.START, start), new ResponsePart(path, data), new ResponsePart(Kind.END, Arrays.copyOf(stat.buffer, stat.count)));
    }

    private static List<ResponsePart> listing(ReplyHeader header, GetChildren2Response record, String path) throws IOException {
        int slot = Math.floorMod(path.hashCode(), LISTINGS.length());
        WeakReference<Listing> cached = LISTINGS.get(slot);
        Listing listing = cached == null ? null : cached.get();
        if (listing == null || !listing.path.equals(path) || !listing.stat.equals(record.getStat())) {
            listing = new Listing(path, record.getStat(), new ResponseEncoder(record).finish());
            LISTINGS.set(slot, new WeakReference<>(listing));
        }
        return chunked(header, listing.chunks);
    }

    /** Needs four bytes for each child, so that a parent whose children fill the heap can be listed. */
    static List<ResponsePart> longListing(ReplyHeader header, Record record, String parent) throws IOException {
        boolean hasStat = record instanceof GetChildren2Response;
        List<String> children = hasStat ? ((GetChildren2Response) record).getChildren() : ((GetChildrenResponse) record).getChildren();
        ResponseEncoder stat = new ResponseEncoder(hasStat ? ((GetChildren2Response) record).getStat() : null);
        List<ResponsePart> parts = new ArrayList<>();
        long size = Integer.BYTES + stat.count;
        for (int from = 0, to = 0; from < children.size(); from = to) {
            for (int characters = 0; to < children.size() && characters < HeapBudget.LARGE; to++) {
                characters += Integer.BYTES + children.get(to).length();
            }
            parts.add(new ResponsePart(parent, children.subList(from, to).toArray(new String[0])));
            size += parts.get(parts.size() - 1).length;
        }
        if (size > Integer.MAX_VALUE - HEADER) {
            throw new TooLargeException();
        }
        parts.add(0, new ResponsePart(Kind.START, start(header, (int) size, Integer.BYTES).putInt(children.size()).array()));
        parts.add(new ResponsePart(Kind.END, Arrays.copyOf(stat.buffer, stat.count)));
        return parts;
    }

    static byte[] serialize(String[] names) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(2 * HeapBudget.LARGE);
        BinaryOutputArchive archive = BinaryOutputArchive.getArchive(bytes);
        try {
            for (String name : names) {
                archive.writeString(name, null);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static List<ResponsePart> packet(ReplyHeader header, Record record) throws IOException {
        ResponseEncoder body = new ResponseEncoder(record);
        if (!body.chunks.isEmpty() || body.count > HeapBudget.LARGE) {
            return chunked(header, body.finish());
        }
        return Collections.singletonList(new ResponsePart(Kind.END, start(header, body.count, body.count).put(body.buffer, 0, body.count).array()));
    }

    private static List<ResponsePart> chunked(ReplyHeader header, List<ResponsePart> chunks) {
        List<ResponsePart> parts = new ArrayList<>(chunks.size() + 2);
        parts.add(new ResponsePart(Kind.START, start(header, size(chunks), 0).array()));
        parts.addAll(chunks);
        parts.add(END);
        return parts;
    }

    private static ByteBuffer start(ReplyHeader header, int bodySize, int room) {
        return ByteBuffer.allocate(HEADER + room).putInt(HEADER - Integer.BYTES + bodySize).putInt(header.getXid()).putLong(header.getZxid()).putInt(header.getErr());
    }

    static int size(List<ResponsePart> parts) {
        int size = 0;
        for (ResponsePart part : parts) {
            size += part.length;
        }
        return size;
    }

    private List<ResponsePart> finish() {
        chunks.add(new ResponsePart(Kind.CHUNK, Arrays.copyOf(buffer, count)));
        return chunks;
    }

    @Override
    public void write(int value) throws IOException {
        makeRoom();
        buffer[count++] = (byte) value;
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            makeRoom();
            int step = Math.min(length - done, buffer.length - count);
            System.arraycopy(source, offset + done, buffer, count, step);
            count += step;
            done += step;
        }
    }

    private void makeRoom() throws TooLargeException {
        if (count == CHUNK) {
            chunks.add(new ResponsePart(Kind.CHUNK, buffer));
            if ((long) chunks.size() * CHUNK > HeapBudget.largestResponse()) {
                throw new TooLargeException();
            }
            buffer = new byte[CHUNK];
            count = 0;
        } else if (count == buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.min(4 * count, CHUNK));
        }
    }
}
