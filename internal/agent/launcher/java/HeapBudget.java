package dev.zkensemble.launcher;

import java.util.List;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.txn.CloseSessionTxn;
import org.apache.zookeeper.txn.CreateContainerTxn;
import org.apache.zookeeper.txn.CreateTTLTxn;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.DeleteTxn;
import org.apache.zookeeper.txn.MultiTxn;
import org.apache.zookeeper.txn.SetACLTxn;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.Txn;

/** The shares of the heap for data that ZooKeeper limits only by count, or not at all. See docs/design/heap.md. */
final class HeapBudget {
    static final long HEAP = Runtime.getRuntime().maxMemory();

    /** The limits by count are enough for requests and responses up to this size. */
    static final int LARGE = 16 << 10;
    /** Approximately what an object needs beside its content. */
    static final int OBJECT = 48;
    static final int TRANSACTION = 8 * OBJECT;

    /** What a server needs without data and clients. */
    private static final long SERVER = 12 << 20;

    private static volatile long data;

    private HeapBudget() {}

    /** Records the estimated heap of the server's tree. */
    static void setData(long bytes) {
        data = bytes;
    }

    /** Returns the heap that the server and its data leave, of which each queue and cache gets a share. It costs one volatile read. */
    static long spare() {
        return Math.max(HEAP - SERVER - data, HEAP / 16);
    }

    /** Returns the heap that the data may use. The rest is for the server, its queues, and the copies of a large request. */
    static long dataLimit() {
        long largeRequests = Math.min(16L * BinaryInputArchive.maxBuffer, HEAP / 3);
        return Math.min((HEAP - SERVER) / 8 * 7, HEAP - largeRequests);
    }

    /** Large requests in progress, on all servers together. The leader keeps three copies, and a multi grows much more. */
    static long requests() {
        return spare() / 64;
    }

    static long slowRequests() {
        return spare() / 8;
    }

    /** The ACLs of one request. Only those with the scheme auth can exceed the size of a request. */
    static long requestAcls() {
        return Math.max(spare() / 32, BinaryInputArchive.maxBuffer);
    }

    static long history() {
        return spare() / 32;
    }

    static long localBacklog() {
        return spare() / 32;
    }

    static long learnerBacklog() {
        return spare() / 8;
    }

    /** The responses and watch events that wait for all clients. */
    static long responses() {
        return spare() / 3;
    }

    /** The requests that wait until their clients have read earlier responses. */
    static long delayedRequests() {
        return spare() / 32;
    }

    /** A packet's length must also fit in an int. */
    static long largestResponse() {
        return Math.min(spare() / 4, 1 << 30);
    }

    /** Its results exist twice while they are serialized. */
    static long largestMultiRead() {
        return Math.min(spare() / 5, 1 << 30);
    }

    /** Estimates the heap that a transaction uses, with its request and header. */
    static long costOf(Record txn) {
        long bytes = TRANSACTION;
        if (txn instanceof SetDataTxn) {
            bytes += costOf(((SetDataTxn) txn).getPath(), ((SetDataTxn) txn).getData(), null);
        } else if (txn instanceof CreateTxn) {
            CreateTxn create = (CreateTxn) txn;
            bytes += costOf(create.getPath(), create.getData(), create.getAcl());
        } else if (txn instanceof CreateTTLTxn) {
            CreateTTLTxn create = (CreateTTLTxn) txn;
            bytes += costOf(create.getPath(), create.getData(), create.getAcl());
        } else if (txn instanceof CreateContainerTxn) {
            CreateContainerTxn create = (CreateContainerTxn) txn;
            bytes += costOf(create.getPath(), create.getData(), create.getAcl());
        } else if (txn instanceof SetACLTxn) {
            bytes += costOf(((SetACLTxn) txn).getPath(), null, ((SetACLTxn) txn).getAcl());
        } else if (txn instanceof DeleteTxn) {
            bytes += costOf(((DeleteTxn) txn).getPath());
        } else if (txn instanceof MultiTxn) {
            for (Txn operation : ((MultiTxn) txn).getTxns()) {
                bytes += costOf(null, operation.getData(), null);
            }
        } else if (txn instanceof CloseSessionTxn && ((CloseSessionTxn) txn).getPaths2Delete() != null) {
            for (String path : ((CloseSessionTxn) txn).getPaths2Delete()) {
                bytes += costOf(path);
            }
        }
        return bytes;
    }

    private static long costOf(String path, byte[] data, List<ACL> acl) {
        long bytes = costOf(path) + (data == null ? 0 : OBJECT + data.length);
        if (acl != null) {
            for (ACL entry : acl) {
                bytes += OBJECT + costOf(entry.getId().getScheme()) + costOf(entry.getId().getId());
            }
        }
        return bytes;
    }

    private static long costOf(String text) {
        return text == null ? 0 : OBJECT + text.length();
    }
}
