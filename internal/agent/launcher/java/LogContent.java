package dev.zkensemble.launcher;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import java.util.zip.Adler32;
import org.apache.zookeeper.server.persistence.FileTxnLog;

/**
 * What is known about the records of one transaction log. The size of a truncated log proves nothing, because the
 * server's next write extends it again, with zeros in place of the lost records.
 */
final class LogContent {
    static final int HEADER_BYTES = 16;
    /** A record has a checksum and a length before its transaction, and {@link #END_OF_RECORD} after it. */
    private static final int FRAME_BYTES = 13;
    private static final int END_OF_RECORD = 'B';
    /** The zxid follows the session and the cxid. */
    private static final int ZXID_OFFSET = 12;
    private static final int BUFFER_BYTES = 16 << 10;

    /** How many bytes one check may still read, in all logs. It can exceed each limit by one record. */
    static final class Budget {
        private long newBytes;
        private long oldBytes;

        Budget(long newBytes, long oldBytes) {
            this.newBytes = newBytes;
            this.oldBytes = oldBytes;
        }
    }

    /** Why the reading of records has stopped. */
    private enum Stop { LIMIT, END, INVALID }

    /** A position after consecutive valid records. */
    private static final class Cursor {
        long offset = HEADER_BYTES;
        long zxid = -1;
        Stop stop = Stop.LIMIT;
    }

    private final File file;
    private final Object inode;
    private final Cursor end = new Cursor();
    private long size;
    private FileTime modified;
    /** The second reading of the records before {@link #end}, or null. */
    private Cursor reread;
    private boolean modifiedSinceReread;

    LogContent(File file, Object inode) {
        this.file = file;
        this.inode = inode;
    }

    /** Reads a whole log that the server does not write to. */
    static boolean isValid(File file) throws IOException {
        Cursor cursor = new Cursor();
        try (RandomAccessFile log = new RandomAccessFile(file, "r")) {
            if (!hasHeader(log)) {
                return false;
            }
            read(log, cursor, Long.MAX_VALUE);
        }
        return cursor.stop == Stop.END;
    }

    boolean hasInode(Object other) {
        return Objects.equals(inode, other);
    }

    /**
     * Returns false if the log has lost a record, or ends before the given zxid. It opens only a log that has changed,
     * because the agent takes an open log as a sign that a server outside the quorum loads its data.
     */
    boolean isIntact(BasicFileAttributes now, long written, Budget budget) throws IOException {
        // The server may be creating a log without records, also in place of one that a crash has left.
        boolean mayBeEmpty = end.zxid < 0 && written < 0;
        if (now.size() < HEADER_BYTES || (now.size() < size && !mayBeEmpty)) {
            return mayBeEmpty;
        }
        boolean changed = now.size() != size || !now.lastModifiedTime().equals(modified);
        modifiedSinceReread |= changed && modified != null;
        boolean rereads = budget.oldBytes > 0 && (reread != null || modifiedSinceReread);
        if (changed || rereads || end.stop == Stop.LIMIT || end.zxid < written) {
            try (RandomAccessFile log = new RandomAccessFile(file, "r")) {
                if (!hasHeader(log) || !hasLastRecord(log) || (rereads && !hasOldRecords(log, budget))) {
                    return mayBeEmpty;
                }
                budget.newBytes -= read(log, end, end.offset + budget.newBytes);
            }
        }
        size = now.size();
        modified = now.lastModifiedTime();
        return end.stop == Stop.LIMIT || end.zxid >= written;
    }

    /** Makes the next check begin with the first record. */
    void restartReread() {
        modifiedSinceReread |= reread != null;
        reread = null;
    }

    private static boolean hasHeader(RandomAccessFile log) throws IOException {
        return log.length() >= HEADER_BYTES && log.readInt() == FileTxnLog.TXNLOG_MAGIC;
    }

    /** Every truncation of the known records removes this byte. */
    private boolean hasLastRecord(RandomAccessFile log) throws IOException {
        log.seek(end.offset - 1);
        return end.offset == HEADER_BYTES || log.read() == END_OF_RECORD;
    }

    /** Finds bytes that were overwritten without a truncation. */
    private boolean hasOldRecords(RandomAccessFile log, Budget budget) throws IOException {
        if (reread == null) {
            reread = new Cursor();
            modifiedSinceReread = false;
        }
        budget.oldBytes -= read(log, reread, Math.min(end.offset, reread.offset + budget.oldBytes));
        boolean valid = reread.stop == Stop.LIMIT;
        if (reread.offset >= end.offset) {
            reread = null;
        }
        return valid;
    }

    /** Moves the cursor over the valid records that begin before the limit, and returns their size. */
    private static long read(RandomAccessFile log, Cursor cursor, long limit) throws IOException {
        long start = cursor.offset;
        long length = log.length();
        DataInputStream in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(log.getChannel().position(start)), BUFFER_BYTES));
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        Adler32 checksum = new Adler32();
        cursor.stop = Stop.LIMIT;
        try {
            while (cursor.stop == Stop.LIMIT && cursor.offset < limit) {
                cursor.stop = cursor.offset >= length ? Stop.END : readRecord(in, cursor, buffer, checksum);
            }
        } catch (EOFException e) {
            cursor.stop = Stop.END;
        }
        return cursor.offset - start;
    }

    /** Returns LIMIT after a valid record. As for ZooKeeper, an incomplete record is the end of the log. */
    private static Stop readRecord(DataInputStream in, Cursor cursor, ByteBuffer buffer, Adler32 checksum) throws IOException {
        in.readFully(buffer.array(), 0, Long.BYTES + Integer.BYTES);
        long expected = buffer.getLong(0);
        int length = buffer.getInt(Long.BYTES);
        if (expected >>> Integer.SIZE != 0 || length < ZXID_OFFSET + Long.BYTES) {
            return length == 0 ? Stop.END : Stop.INVALID;
        }
        long zxid = 0;
        checksum.reset();
        for (int left = length; left > 0; left -= BUFFER_BYTES) {
            int count = Math.min(left, BUFFER_BYTES);
            in.readFully(buffer.array(), 0, count);
            checksum.update(buffer.array(), 0, count);
            zxid = left == length ? buffer.getLong(ZXID_OFFSET) : zxid;
        }
        if (in.read() != END_OF_RECORD) {
            return Stop.END;
        }
        if (checksum.getValue() != expected) {
            return Stop.INVALID;
        }
        cursor.offset += FRAME_BYTES + (long) length;
        cursor.zxid = Math.max(cursor.zxid, zxid);
        return Stop.LIMIT;
    }
}
