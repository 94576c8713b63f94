package io.millrace.quorum.local;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * The file {@code cluster} in the metadata directory. While it exists, the metadata is that of the cluster's Raft group, and the files of a
 * stand-alone broker are ignored.
 *
 * <pre>
 *  0  header      see {@link FileHeader}; the image version is that of the group's first image
 * 24  cluster id  2 x int64
 * 40  crc         int32: CRC32C of bytes 24 to 39
 * </pre>
 */
public final class ClusterFile {
    private static final int BODY_OFFSET = FileHeader.BYTES;
    private static final int BODY_BYTES = 16;
    private static final int CRC_OFFSET = BODY_OFFSET + BODY_BYTES;
    private static final int BYTES = CRC_OFFSET + Integer.BYTES;

    private ClusterFile() {}

    public static boolean exists(Path metaDirectory) {
        return Files.exists(new MetadataDirectory(metaDirectory).cluster());
    }

    /** Atomic: a crash leaves either no file or a complete one. */
    public static void create(Path metaDirectory, Uuid clusterId, long imageVersion) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        FileHeader.write(bytes, FileHeader.Kind.CLUSTER, imageVersion);
        bytes.putLong(clusterId.getMostSignificantBits()).putLong(clusterId.getLeastSignificantBits());
        bytes.putInt(FileHeader.crc(bytes, BODY_OFFSET, BODY_BYTES));
        MetadataDirectory directory = MetadataDirectory.create(metaDirectory);
        directory.replace(directory.cluster(), bytes.flip());
    }

    /** From then on the files of the Raft group are ignored, too. */
    public static void delete(Path metaDirectory) throws IOException {
        MetadataDirectory directory = new MetadataDirectory(metaDirectory);
        Files.deleteIfExists(directory.cluster());
        directory.flush();
    }

    /** Whether the file is missing or damaged. */
    public static boolean isLost(Path metaDirectory) throws IOException {
        if (!exists(metaDirectory)) {
            return true;
        }
        try {
            var _ = read(new MetadataDirectory(metaDirectory).cluster());
            return false;
        } catch (CorruptMetadataException e) {
            return !e.isFromNewerVersion();
        }
    }

    private static Uuid read(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        FileHeader.read(bytes, FileHeader.Kind.CLUSTER, file);
        if (bytes.limit() != BYTES || bytes.getInt(CRC_OFFSET) != FileHeader.crc(bytes, BODY_OFFSET, BODY_BYTES)) {
            throw CorruptMetadataException.at(file, BODY_OFFSET, "the length or checksum is wrong");
        }
        return new Uuid(bytes.getLong(), bytes.getLong());
    }

    /** @throws CorruptMetadataException if the file is damaged, from a newer version of Millrace or of another cluster */
    public static void requireCluster(Path metaDirectory, Uuid clusterId) throws IOException {
        Path file = new MetadataDirectory(metaDirectory).cluster();
        Uuid found = read(file);
        if (!found.equals(clusterId)) {
            throw CorruptMetadataException.at(
                    file,
                    BODY_OFFSET,
                    "the metadata belongs to cluster " + found + ", but this broker belongs to cluster " + clusterId);
        }
    }

    /** The files of the metadata log of a stand-alone broker. */
    public static List<Path> localLog(Path metaDirectory) throws IOException {
        return new MetadataDirectory(metaDirectory).localLog();
    }

    /** Deletes the metadata log of the stand-alone broker, which the Raft group has replaced. */
    public static void deleteLocalLog(Path metaDirectory) throws IOException {
        MetadataDirectory directory = new MetadataDirectory(metaDirectory);
        if (!exists(metaDirectory)) {
            throw new IllegalStateException("The local metadata log in " + metaDirectory + " is still in use");
        }
        for (MetadataDirectory.VersionedFile file : directory.commandFiles()) {
            Files.deleteIfExists(file.path());
        }
        for (MetadataDirectory.VersionedFile file : directory.snapshots()) {
            Files.deleteIfExists(file.path());
        }
    }
}
