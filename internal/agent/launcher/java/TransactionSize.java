package dev.zkensemble.launcher;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.data.ACL;

/** The bytes of a transaction in the log. They can far exceed its request, because the ACL scheme auth stands for all of a client's identities. */
final class TransactionSize {
    /** The header and the digest. */
    static final int OVERHEAD = 44;

    private static final OutputStream DISCARD = new OutputStream() {
        @Override
        public void write(int value) {}

        @Override
        public void write(byte[] bytes, int offset, int length) {}
    };

    private TransactionSize() {}

    static boolean exceeds(Record txn, long limit) throws IOException {
        if (txn == null || 3 * HeapBudget.costOf(txn) <= limit) { // a character has up to three bytes
            return false;
        }
        DataOutputStream counter = new DataOutputStream(DISCARD);
        txn.serialize(new BinaryOutputArchive(counter), "txn");
        return (long) OVERHEAD + counter.size() > limit;
    }

    /** Counts each character as one byte. */
    static long of(List<ACL> acl) {
        long bytes = 0;
        for (ACL entry : acl) {
            String id = entry.getId().getId();
            bytes += 3 * Integer.BYTES + entry.getId().getScheme().length() + (id == null ? 0 : id.length());
        }
        return bytes;
    }
}
