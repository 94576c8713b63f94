package io.millrace.quorum.local;

import io.millrace.metadata.ClusterImage;
import io.millrace.quorum.local.LocalLogRecovery.Recovered;
import io.millrace.quorum.local.MetadataDirectory.VersionedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Appends to the current command file, and replaces it by a snapshot when it is large. Used by the metadata log's thread only. */
final class CommandFiles {
    private static final Logger LOG = LoggerFactory.getLogger(CommandFiles.class);

    private final MetadataDirectory directory;
    private final DirectoryLock lock;
    private final CommandFile.Opener opener;
    private final LogLimits limits;
    private CommandFile current;
    private long currentBytes;
    private long currentCommands;
    private long rollAtBytes;
    private long rollAtCommands;

    CommandFiles(
            MetadataDirectory directory,
            DirectoryLock lock,
            Recovered recovered,
            CommandFile.Opener opener,
            LogLimits limits)
            throws IOException {
        this.directory = directory;
        this.lock = lock;
        this.opener = opener;
        this.limits = limits;
        current = opener.open(recovered.commandFile());
        currentBytes = recovered.size();
        currentCommands = recovered.replayed();
        rollAtBytes = rollBytes(recovered.snapshotBytes());
        rollAtCommands = limits.rollCommands();
    }

    Path directory() {
        return directory.path();
    }

    /**
     * Returns when the entries are durable.
     *
     * @throws NoSpaceException if the disk is full. The file is then as it was before
     */
    void append(ByteBuffer entries, long commands) throws IOException {
        int bytes = entries.remaining();
        try {
            current.append(entries);
        } catch (IOException e) {
            if (NoSpaceException.isCausedBy(e)) {
                current.truncate(currentBytes);
                throw new NoSpaceException(e);
            }
            throw e;
        }
        current.flush();
        currentBytes += bytes;
        currentCommands += commands;
    }

    void rollIfLarge(ClusterImage image) throws IOException {
        if (currentBytes >= rollAtBytes || currentCommands >= rollAtCommands) {
            roll(image);
        }
    }

    void close(ClusterImage image) throws IOException {
        if (currentCommands >= limits.closeCommands()) {
            roll(image);
        }
        current.close();
        lock.close();
    }

    /** Closes the files without writing to them again, after a failure. */
    void closeAfterFailure() {
        try {
            current.close();
            lock.close();
        } catch (IOException e) {
            LOG.warn("Cannot close the files of the failed metadata log in {}", directory.path(), e);
        }
    }

    private void roll(ClusterImage image) throws IOException {
        long snapshotBytes = tryToWriteSnapshot(image);
        if (snapshotBytes == 0) {
            rollAtBytes = currentBytes + limits.rollBytes();
            rollAtCommands = currentCommands + limits.rollCommands();
            return;
        }
        startFile(image.version());
        rollAtBytes = rollBytes(snapshotBytes);
        rollAtCommands = limits.rollCommands();
        deleteBefore(image.version());
    }

    /** Returns the size of the snapshot, or 0 if it cannot be written. The log then continues with the current file. */
    private long tryToWriteSnapshot(ClusterImage image) {
        try {
            return SnapshotFile.write(directory, image);
        } catch (IOException e) {
            LOG.warn(
                    "Cannot write a snapshot of metadata version {} to {}. Retrying after more changes",
                    image.version(),
                    directory.path(),
                    e);
            return 0;
        }
    }

    /** Closes the old file only after the new one has been opened. */
    private void startFile(long baseVersion) throws IOException {
        Path file = directory.commands(baseVersion);
        LocalLogRecovery.createCommandFile(directory, file, baseVersion);
        CommandFile next = opener.open(file);
        CommandFile old = current;
        current = next;
        currentBytes = FileHeader.BYTES;
        currentCommands = 0;
        old.close();
    }

    /** Files that cannot be deleted do no harm: the next start deletes them. */
    private void deleteBefore(long version) {
        try {
            deleteBefore(directory.commandFiles(), version);
            deleteBefore(directory.snapshots(), version);
        } catch (IOException e) {
            LOG.warn("Cannot delete old metadata files in {}. The next start tries again", directory.path(), e);
        }
    }

    private static void deleteBefore(List<VersionedFile> files, long version) throws IOException {
        for (VersionedFile file : files) {
            if (file.version() < version) {
                Files.deleteIfExists(file.path());
            }
        }
    }

    /** A file grows at least to the size of the last snapshot, so snapshots at most double the bytes written. */
    private long rollBytes(long snapshotBytes) {
        return Math.max(limits.rollBytes(), snapshotBytes);
    }
}
