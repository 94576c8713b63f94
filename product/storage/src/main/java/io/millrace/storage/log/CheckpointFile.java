package io.millrace.storage.log;

import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.disk.CorruptFileException;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.OptionalFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the {@link Checkpoint} of a log directory, and recognises an outdated one. After a log is deleted, renamed or
 * truncated, earlier checkpoints describe other records under the same name. So the next one starts a generation, whose number is also
 * written to {@code checkpoint-generation}: a {@link CheckedFile} with these 8 bytes, which is not flushed. Used by the thread that
 * opens the directory, and then by the maintenance thread.
 */
public final class CheckpointFile {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointFile.class);
    private static final CheckedFile FORMAT = new CheckedFile(0x4d4c4347, (short) 1);

    private final Path file;
    private final Path generationFile;
    private long generation = 1;
    private boolean mayBeOutdated;

    /** The checksum of the checkpoint that this process has written last. */
    private int checksum;

    CheckpointFile(Path logDirectory) {
        this.file = logDirectory.resolve(Volume.CHECKPOINT);
        this.generationFile = logDirectory.resolve("checkpoint-generation");
    }

    /** Returns no entries if the checkpoint is missing, damaged or outdated. */
    public Map<TopicIdPartition, Checkpoint.Point> read(Disk disk) throws IOException {
        try {
            generation = FORMAT.read(disk, generationFile)
                    .filter(ByteBuffer::hasRemaining)
                    .map(ByteBuffer::getLong)
                    .orElse(generation);
        } catch (CorruptFileException e) {
            LOG.debug("A crash can leave this file incomplete: {}", e.getMessage());
        }
        try {
            return readCurrent(disk, file);
        } catch (CorruptFileException e) {
            LOG.warn("{}. Every log is checked when it is opened", e.getMessage());
            return new HashMap<>();
        }
    }

    /** Reads a file in the format of the checkpoint. Returns no entries if it is of an earlier generation. */
    public Map<TopicIdPartition, Checkpoint.Point> readCurrent(Disk disk, Path entries) throws IOException {
        Checkpoint.Contents contents = Checkpoint.readContents(disk, entries);
        if (contents.generation() > 0 && contents.generation() < generation) {
            LOG.warn("Ignoring {}: logs were deleted or truncated after it was written", entries);
            return new HashMap<>();
        }
        mayBeOutdated |= contents.generation() == 0
                && generation > 1
                && !contents.points().isEmpty();
        generation = Math.max(generation, contents.generation());
        return contents.points();
    }

    /** Whether an older release has written the entries, either before the generations began or after a downgrade. */
    public boolean mayBeOutdated() {
        return mayBeOutdated;
    }

    /** Writes another file with entries, which counts until the next generation. */
    public void writeCurrent(Disk disk, Path entries, Map<TopicIdPartition, Checkpoint.Point> points)
            throws IOException {
        var _ = Checkpoint.write(disk, entries, points, generation);
    }

    public void write(Disk disk, Map<TopicIdPartition, Checkpoint.Point> points) throws IOException {
        checksum = Checkpoint.write(disk, file, points, generation);
        disk.delete(Checkpoint.changesOf(file));
    }

    /** Writes all entries that have changed since this process has last written the whole checkpoint. */
    public void writeChanges(Disk disk, Map<TopicIdPartition, Checkpoint.Point> changes) throws IOException {
        var _ = Checkpoint.write(disk, Checkpoint.changesOf(file), changes, checksum);
    }

    /** Writes a checkpoint that makes the earlier ones invalid. */
    public void writeNextGeneration(Disk disk, Map<TopicIdPartition, Checkpoint.Point> points) throws IOException {
        checksum = Checkpoint.write(disk, file, points, generation + 1);
        generation++;
        disk.delete(Checkpoint.changesOf(file));
        OptionalFiles.write(
                disk,
                generationFile,
                FORMAT.bytes(ByteBuffer.allocate(Long.BYTES).putLong(0, generation)));
    }
}
