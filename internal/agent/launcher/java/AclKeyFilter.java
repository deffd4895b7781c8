package dev.zkensemble.launcher;

import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.apache.jute.Index;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.ReferenceCountedACLCache;

/**
 * Reads a snapshot, and replaces each ACL key that its table lacks with the key of an ACL that denies everything.
 * ZooKeeper would assign the missing key to another ACL, and then miscount its references (ZOOKEEPER-4689).
 */
final class AclKeyFilter implements InputArchive {
    /** The key of world:anyone with all permissions, which is in no table. */
    private static final long OPEN = -1;

    private final InputArchive snapshot;
    private final ReferenceCountedACLCache acls;
    private final Set<Long> tableKeys = new HashSet<>();
    private final Set<String> replaced = new ConcurrentSkipListSet<>();
    private String path;
    private Long placeholder;

    AclKeyFilter(InputArchive snapshot, ReferenceCountedACLCache acls) {
        this.snapshot = snapshot;
        this.acls = acls;
    }

    /** Releases the filter's own reference to the placeholder, and returns the paths that got it. */
    Set<String> finish() {
        if (placeholder != null) {
            acls.removeUsage(placeholder);
        }
        return replaced;
    }

    /** ZooKeeper reads a key of the table with the tag "long", and the key of a znode with the tag "acl". */
    @Override
    public long readLong(String tag) throws IOException {
        long value = snapshot.readLong(tag);
        if ("long".equals(tag)) {
            tableKeys.add(value);
        }
        if (!"acl".equals(tag) || value == OPEN || tableKeys.contains(value)) {
            return value;
        }
        if (placeholder == null) {
            placeholder = acls.convertAcls(Collections.singletonList(new ACL(0, ZooDefs.Ids.ANYONE_ID_UNSAFE)));
        }
        replaced.add(path.isEmpty() ? "/" : path);
        return placeholder;
    }

    @Override
    public String readString(String tag) throws IOException {
        String value = snapshot.readString(tag);
        if ("path".equals(tag)) {
            path = value;
        }
        return value;
    }

    @Override
    public void readRecord(Record record, String tag) throws IOException {
        record.deserialize(this, tag);
    }

    @Override
    public byte readByte(String tag) throws IOException {
        return snapshot.readByte(tag);
    }

    @Override
    public boolean readBool(String tag) throws IOException {
        return snapshot.readBool(tag);
    }

    @Override
    public int readInt(String tag) throws IOException {
        return snapshot.readInt(tag);
    }

    @Override
    public float readFloat(String tag) throws IOException {
        return snapshot.readFloat(tag);
    }

    @Override
    public double readDouble(String tag) throws IOException {
        return snapshot.readDouble(tag);
    }

    @Override
    public byte[] readBuffer(String tag) throws IOException {
        return snapshot.readBuffer(tag);
    }

    @Override
    public void startRecord(String tag) throws IOException {
        snapshot.startRecord(tag);
    }

    @Override
    public void endRecord(String tag) throws IOException {
        snapshot.endRecord(tag);
    }

    @Override
    public Index startVector(String tag) throws IOException {
        return snapshot.startVector(tag);
    }

    @Override
    public void endVector(String tag) throws IOException {
        snapshot.endVector(tag);
    }

    @Override
    public Index startMap(String tag) throws IOException {
        return snapshot.startMap(tag);
    }

    @Override
    public void endMap(String tag) throws IOException {
        snapshot.endMap(tag);
    }
}
