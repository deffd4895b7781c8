package dev.zkensemble.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;

/** The snapshot that was last loaded or completed. Nothing writes to such a file again, so any change has damaged it. */
final class LastSnapshot {
    private static volatile LastSnapshot current;

    private final File file;
    private final BasicFileAttributes attributes;
    /** Is false if the file was emptied while it was written. No format begins with a zero. */
    private final boolean hasHeader;

    private LastSnapshot(File file) throws IOException {
        this.file = file;
        try (FileChannel content = FileChannel.open(file.toPath(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer first = ByteBuffer.allocate(1);
            hasHeader = content.read(first) == 1 && first.get(0) != 0;
        }
        attributes = Files.readAttributes(file.toPath(), BasicFileAttributes.class);
    }

    static void set(File file) {
        try {
            current = new LastSnapshot(file);
        } catch (IOException e) {
            forget(); // NeededFiles finds a missing snapshot
        }
    }

    /** Must be called before the server replaces the file. */
    static void forget() {
        current = null;
    }

    /** Returns the file if it has changed, or null. */
    static File damaged() {
        LastSnapshot last = current;
        return last != null && last.hasChanged() && last == current ? last.file : null;
    }

    private boolean hasChanged() {
        try {
            BasicFileAttributes now = Files.readAttributes(file.toPath(), BasicFileAttributes.class);
            return !hasHeader || now.size() != attributes.size() || !now.lastModifiedTime().equals(attributes.lastModifiedTime());
        } catch (IOException e) {
            return false; // as above
        }
    }
}
