package dev.zkensemble.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.zookeeper.server.persistence.Util;

/** Removes truncated and overwritten files, once the data is saved. Until then, logs are renamed, because a start would fail on them. */
final class DamagedFiles {
    private final Set<File> found = new HashSet<>();
    private final Set<File> renamed = new HashSet<>();
    /** They keep their names, because they may be intact, and a start skips a corrupt snapshot. */
    private final Set<File> snapshots = new HashSet<>();

    void addLog(File file) {
        found.add(file);
    }

    void addSnapshot(File file) {
        snapshots.add(file);
    }

    boolean contains(File file) {
        return found.contains(file) || snapshots.contains(file);
    }

    /** Gives the logs names that ZooKeeper ignores. */
    void rename() throws IOException {
        for (File file : new HashSet<>(found)) {
            renamed.add(rename(file));
            found.remove(file);
        }
    }

    /**
     * A start opens the last log that begins before its snapshot ends, even if it needs none of its transactions. That can now be
     * an older log, or a copy such as log.1.gz. Copies are not the server's files, so they are not deleted.
     * It passes the former name of each of the server's logs to forget.
     */
    void renameInvalidLogs(File[] closed, Consumer<File> forget) throws IOException {
        long valid = -1;
        for (File log : Util.sortDataDir(closed, "log", false)) {
            long first = Util.getZxidFromName(log.getName(), "log");
            if (first < 0 || first < valid || !log.isFile()) {
                continue;
            }
            if (LogContent.isValid(log)) {
                valid = first;
            } else if (log.getName().equals(Util.makeLogName(first))) {
                renamed.add(rename(log));
                forget.accept(log);
            } else {
                rename(log);
            }
        }
    }

    private static File rename(File file) throws IOException {
        File target = new File(file.getParentFile(), "damaged." + file.getName());
        try {
            Files.move(file.toPath(), target.toPath(), StandardCopyOption.ATOMIC_MOVE);
            AtomicSnapshots.fsyncFolderOf(target);
        } catch (NoSuchFileException expected) {
            // It was deleted meanwhile.
        }
        return target;
    }

    /** A snapshot with the zxid of the new one has been replaced by it. */
    void delete(long newSnapshot) throws IOException {
        for (File file : snapshots) {
            if (Util.getZxidFromName(file.getName(), "snapshot") < newSnapshot) {
                Files.deleteIfExists(file.toPath());
            }
        }
        snapshots.clear();
        for (File file : renamed) {
            Files.deleteIfExists(file.toPath());
        }
        renamed.clear();
    }
}
