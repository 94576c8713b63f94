package io.millrace.storage.log;

import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes Kafka's file {@code partition.metadata}, which names the topic id of a log: two lines, for version and id. */
public final class PartitionMetadata {
    public static final String NAME = "partition.metadata";
    private static final Logger LOG = LoggerFactory.getLogger(PartitionMetadata.class);
    private static final String HEAD = "version: 0\ntopic_id: ";

    private PartitionMetadata() {}

    /** Creates the directory of a log that has no files yet, with this file in it. */
    public static void createLog(Volume volume, Path directory, Uuid topicId) throws IOException {
        Disk disk = volume.disk();
        disk.createDirectories(directory);
        write(disk, directory, topicId);
        flush(disk, directory);
        disk.syncDirectory(volume.topics());
    }

    /** Writes the file. It is durable after {@link #flush}. */
    public static void write(Disk disk, Path directory, Uuid topicId) throws IOException {
        try (FileChannel channel = disk.openToWrite(directory.resolve(NAME))) {
            Utils.writeFully(channel, bytes(topicId));
        }
    }

    /** Changes the topic id, durably and atomically. */
    public static void replace(Disk disk, Path directory, Uuid topicId) throws IOException {
        CheckedFile.replace(disk, directory.resolve(NAME), bytes(topicId));
    }

    /** Creates a log's directory and this file again if the disk has lost or changed them. */
    public static void restore(Volume volume, Path directory, Uuid topicId) throws IOException {
        Disk disk = volume.disk();
        if (!read(disk, directory).equals(Optional.of(topicId))) {
            LOG.warn("{} is missing or damaged. Writing it again", directory.resolve(NAME));
            disk.createDirectories(directory);
            replace(disk, directory, topicId);
            disk.syncDirectory(volume.topics());
        }
    }

    private static ByteBuffer bytes(Uuid topicId) {
        return ByteBuffer.wrap((HEAD + topicId + "\n").getBytes(StandardCharsets.UTF_8));
    }

    public static void flush(Disk disk, Path directory) throws IOException {
        try (FileChannel channel = disk.openToWrite(directory.resolve(NAME))) {
            channel.force(true);
        }
    }

    /** Returns the topic id. Empty if the file is missing or invalid. */
    public static Optional<Uuid> read(Disk disk, Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        if (!disk.exists(file)) {
            return Optional.empty();
        }
        String text = text(disk, file);
        try {
            return text.startsWith(HEAD)
                    ? Optional.of(Uuid.fromString(text.substring(HEAD.length()).strip()))
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Whether the file is exactly as {@link #write} writes it, or as Kafka does, which omits the last newline. */
    public static boolean isValid(Disk disk, Path directory) throws IOException {
        Optional<Uuid> id = read(disk, directory);
        String text = id.isEmpty() ? "" : text(disk, directory.resolve(NAME));
        return id.isPresent() && (text.equals(HEAD + id.get() + "\n") || text.equals(HEAD + id.get()));
    }

    private static String text(Disk disk, Path file) throws IOException {
        return Utils.utf8(CheckedFile.readAll(disk, file));
    }
}
