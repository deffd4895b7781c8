package dev.zkensemble.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.zookeeper.server.quorum.QuorumPeer;

/** Recreates the version-2 folders, and the small files that a start needs besides a snapshot. */
final class DataFolders {
    /** This is agentapi.PairingIDFile. The agent moves the data aside unless both volumes have it. */
    private static final String PAIRING_ID = "zookeeper-pairing-id";

    private DataFolders() {}

    static void restore(QuorumPeer peer, File data, File logs) throws IOException {
        restoreFolder(data.toPath(), logs.toPath());
        restoreFolder(logs.toPath(), data.toPath());
        restoreEpoch(new File(data, QuorumPeer.ACCEPTED_EPOCH_FILENAME), peer.getAcceptedEpoch());
        restoreEpoch(new File(data, QuorumPeer.CURRENT_EPOCH_FILENAME), peer.getCurrentEpoch());
    }

    private static void restoreEpoch(File file, long epoch) throws IOException {
        if (file.isFile() && file.length() == 0) {
            Files.delete(file.toPath());
        }
        create(file.toPath(), Long.toString(epoch).getBytes(StandardCharsets.UTF_8));
    }

    static void deletePartialSnapshots(File data) throws IOException {
        try (DirectoryStream<Path> partial = Files.newDirectoryStream(data.toPath(), "snapshot.*.tmp")) {
            for (Path file : partial) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** Also checks that a file can be written, because the server exits if it cannot create its next log. */
    private static void restoreFolder(Path folder, Path other) throws IOException {
        Path probe = Files.createDirectories(folder).resolve("write-check.tmp");
        create(probe, new byte[1]);
        Files.deleteIfExists(probe);
        if (Files.exists(other.resolveSibling(PAIRING_ID))) {
            create(folder.resolveSibling(PAIRING_ID), Files.readAllBytes(other.resolveSibling(PAIRING_ID)));
        }
        try (FileChannel volume = FileChannel.open(folder.getParent())) {
            volume.force(true);
        }
    }

    private static void create(Path file, byte[] content) throws IOException {
        try {
            Files.write(file, content, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
        } catch (FileAlreadyExistsException expected) {
            // It was not deleted, or the server has just written a newer epoch.
        } catch (IOException e) {
            if (file.toFile().length() == 0) {
                Files.deleteIfExists(file);
            }
            throw e;
        }
    }
}
