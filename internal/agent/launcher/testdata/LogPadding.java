package dev.zkensemble.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.TxnHeader;

/** Logs records that are larger than preAllocSize, with and without the launcher, and prints what a restart loads. */
final class LogPadding {
    private static final int BLOCK = 64 << 10;

    private LogPadding() {}

    public static void main(String[] args) throws IOException {
        FileTxnLog.setPreallocSize(BLOCK);
        for (String kind : new String[] {"plain", "protected"}) {
            File folder = Files.createDirectory(Path.of(args[0], kind)).toFile();
            FileTxnSnapLog files = new FileTxnSnapLog(folder, folder);
            ZKDatabase database = kind.equals("plain") ? new ZKDatabase(files) : new ProtectedDatabase(files);
            database.loadDataBase();
            append(database, 1, 2 * BLOCK - 1000); // ends beyond the padding, just before the next block
            database.commit();
            append(database, 2, 2 * BLOCK);
            append(database, 3, 1);
            database.commit();
            try {
                System.out.println(kind + ": zxid " + new ZKDatabase(new FileTxnSnapLog(folder, folder)).loadDataBase());
            } catch (IOException e) {
                System.out.println(kind + ": " + e.getMessage());
            }
        }
        System.exit(0);
    }

    private static void append(ZKDatabase database, int zxid, int size) throws IOException {
        byte[] data = new byte[size];
        Arrays.fill(data, (byte) 'x');
        database.append(new Request(1, 0, OpCode.setData, new TxnHeader(1, 0, zxid, 0, OpCode.setData), new SetDataTxn("/", data, zxid), zxid));
    }
}
