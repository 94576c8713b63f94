package io.millrace.quorum.local;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.quorum.local.CommandFileReader.Entry;
import io.millrace.quorum.local.MetadataDirectory.VersionedFile;
import io.millrace.system.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** Reads what is intact in the damaged metadata log of a stopped stand-alone broker, and replaces the log. Used by one thread. */
public final class LocalLogSalvage implements Closeable {
    private final MetadataDirectory directory;
    private final DirectoryLock lock;
    private ClusterImage image = ClusterImage.EMPTY;
    private long lastVersion;
    private long intactCommands;

    /** @throws IOException if the broker is running */
    public LocalLogSalvage(Path metaDirectory) throws IOException {
        directory = MetadataDirectory.create(metaDirectory);
        lock = DirectoryLock.acquire(directory);
    }

    /**
     * @param image the newest intact snapshot, with all later commands that are intact and can be applied
     * @param lastVersion the highest version that any file mentions
     * @param intactCommands the number of commands that the image contains
     */
    public record Remains(ClusterImage image, long lastVersion, long intactCommands) {}

    /** @param clusterId used if the first command is lost */
    public Remains read(Uuid clusterId) throws IOException {
        for (VersionedFile snapshot : directory.snapshots()) {
            lastVersion = snapshot.version();
            image = readIfIntact(snapshot.path()).orElse(image);
        }
        intactCommands = image.version();
        for (VersionedFile file : directory.commandFiles()) {
            lastVersion = Math.max(lastVersion, file.version());
            for (Entry entry : CommandFileReader.intactEntries(file.path())) {
                if (entry.version() > 1) {
                    createClusterIfLost(clusterId);
                }
                apply(entry, file.path());
            }
        }
        createClusterIfLost(clusterId);
        return new Remains(image, lastVersion, intactCommands);
    }

    private static Optional<ClusterImage> readIfIntact(Path snapshot) throws IOException {
        try {
            return Optional.of(SnapshotFile.read(snapshot));
        } catch (CorruptMetadataException e) {
            if (e.isFromNewerVersion()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private void createClusterIfLost(Uuid clusterId) {
        if (image.clusterId().equals(Uuid.ZERO_UUID)) {
            image = CommandProcessor.apply(image, new CreateCluster(clusterId, FeatureLevel.LATEST))
                    .image();
        }
    }

    private void apply(Entry entry, Path file) throws CorruptMetadataException {
        lastVersion = Math.max(lastVersion, entry.version());
        if (entry.version() > image.version()) {
            Applied applied = CommandProcessor.apply(
                    image.withVersion(entry.version() - 1), LocalLogRecovery.decode(file, entry));
            image = applied.image();
            intactCommands += applied.result() instanceof CommandResult.Refused ? 0 : 1;
        }
    }

    /** Starts a new log with an image of a higher version. Keeps the old files. Can be repeated after a crash. */
    public void replace(ClusterImage recovered) throws IOException {
        List<Path> oldFiles = directory.localLog();
        Path kept = directory.path().resolve("before-recovery-" + recovered.version());
        RejoinedFile.create(directory.path());
        SnapshotFile.write(directory, recovered);
        DurableFiles.moveInto(kept, oldFiles);
        LocalLogRecovery.createCommandFile(directory, directory.commands(recovered.version()), recovered.version());
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
