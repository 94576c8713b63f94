package io.millrace.quorum.local;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.codec.MetadataFormatException;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.quorum.local.CommandFileReader.Entry;
import io.millrace.quorum.local.MetadataDirectory.VersionedFile;
import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the image at startup: the newest snapshot and the commands after it. Truncates a torn write, and deletes files that are no longer
 * needed.
 */
final class LocalLogRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LocalLogRecovery.class);

    private final MetadataDirectory directory;
    private final long minVersion;
    private ClusterImage image = ClusterImage.EMPTY;
    private int replayed;

    private LocalLogRecovery(MetadataDirectory directory, long minVersion) {
        this.minVersion = minVersion;
        this.directory = directory;
    }

    /**
     * @param commandFile the file to append to
     * @param size of the command file
     * @param replayed number of commands that were applied to the snapshot
     * @param snapshotBytes size of the snapshot, 0 if there is none
     */
    record Recovered(ClusterImage image, Path commandFile, long size, int replayed, long snapshotBytes) {}

    /** @param minVersion is known to have been durable. With less, no file is changed */
    static Recovered recover(MetadataDirectory directory, long minVersion) throws IOException {
        return new LocalLogRecovery(directory, minVersion).run();
    }

    private Recovered run() throws IOException {
        directory.deleteTemporaryFiles();
        List<VersionedFile> snapshots = directory.snapshots();
        List<VersionedFile> commandFiles = directory.commandFiles();
        if (commandFiles.isEmpty()) {
            return createLog(snapshots);
        }
        long snapshotBytes = 0;
        if (!snapshots.isEmpty()) {
            image = SnapshotFile.read(snapshots.getLast().path());
            snapshotBytes = Files.size(snapshots.getLast().path());
        }
        requireSupportedFeatureLevel();
        long size = 0;
        for (VersionedFile commandFile : commandFiles) {
            size = replay(commandFile, commandFile.equals(commandFiles.getLast()));
        }
        Path current = commandFiles.getLast().path();
        // if the last process was killed, the newest commands may be in the page cache only
        DurableFiles.flush(current);
        deleteAllButLast(snapshots);
        deleteAllButLast(commandFiles);
        return new Recovered(image, current, size, replayed, snapshotBytes);
    }

    private Recovered createLog(List<VersionedFile> snapshots) throws IOException {
        if (!snapshots.isEmpty()) {
            throw new CorruptMetadataException("The commands after "
                    + snapshots.getLast().path() + " are missing: there is no command file in " + directory.path());
        }
        Path file = directory.commands(image.version());
        requireMinVersion(file, 0);
        createCommandFile(directory, file, image.version());
        return new Recovered(image, file, FileHeader.BYTES, 0, 0);
    }

    static void createCommandFile(MetadataDirectory directory, Path file, long baseVersion) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(FileHeader.BYTES);
        FileHeader.write(header, FileHeader.Kind.COMMANDS, baseVersion);
        directory.replace(file, header.flip());
    }

    private void requireSupportedFeatureLevel() throws CorruptMetadataException {
        if (image.featureLevel() > FeatureLevel.LATEST) {
            throw new CorruptMetadataException(
                    "The metadata in " + directory.path() + " has feature level "
                            + image.featureLevel()
                            + " and was written by a newer Millrace. This version supports levels up to "
                            + FeatureLevel.LATEST,
                    true);
        }
    }

    /** Returns the size of the file without a torn write. */
    private long replay(VersionedFile commandFile, boolean isLast) throws IOException {
        Path file = commandFile.path();
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        CommandFileReader reader = new CommandFileReader(file, bytes);
        if (reader.baseVersion() != commandFile.version() || reader.baseVersion() > image.version()) {
            throw CorruptMetadataException.at(
                    file,
                    FileHeader.IMAGE_VERSION_OFFSET,
                    "the file starts from version " + reader.baseVersion() + ", but the files before it end at version "
                            + image.version());
        }
        @Nullable Entry entry;
        while ((entry = reader.next()) != null) {
            apply(file, entry);
        }
        if (isLast) {
            requireMinVersion(file, reader.position());
        }
        int tornBytes = bytes.limit() - reader.position();
        if (tornBytes > 0) {
            truncateTornWrite(file, reader.position(), tornBytes, isLast);
        }
        return reader.position();
    }

    private void requireMinVersion(Path file, long position) throws CorruptMetadataException {
        if (image.version() < minVersion) {
            throw CorruptMetadataException.at(
                    file,
                    position,
                    "the metadata ends at version " + image.version() + ", but this broker has had version "
                            + minVersion + ". The file is damaged, missing or an older copy");
        }
    }

    private void apply(Path file, Entry entry) throws CorruptMetadataException {
        if (entry.version() <= image.version()) {
            return;
        }
        Applied applied = CommandProcessor.apply(image, decode(file, entry));
        if (applied.result() instanceof CommandResult.Refused refused) {
            throw CorruptMetadataException.at(
                    file,
                    entry.position(),
                    "the command cannot be applied to version " + image.version() + ": " + refused.message());
        }
        image = applied.image();
        replayed++;
    }

    static MetadataCommand decode(Path file, Entry entry) throws CorruptMetadataException {
        try {
            return CommandCodec.decode(entry.command());
        } catch (MetadataFormatException e) {
            throw CorruptMetadataException.at(
                    file, entry.position(), String.valueOf(e.getMessage()), e.isFromNewerVersion());
        }
    }

    private static void truncateTornWrite(Path file, long size, int tornBytes, boolean isLast) throws IOException {
        if (!isLast) {
            throw CorruptMetadataException.at(
                    file, size, tornBytes + " bytes are damaged, and another command file follows");
        }
        LOG.warn("Truncating {} to {} bytes: the {} bytes after them are an incomplete write", file, size, tornBytes);
        try (CommandFile open = CommandFile.open(file)) {
            open.truncate(size);
        }
    }

    private static void deleteAllButLast(List<VersionedFile> files) throws IOException {
        for (VersionedFile old : files.subList(0, Math.max(0, files.size() - 1))) {
            Files.deleteIfExists(old.path());
        }
    }
}
