package io.millrace.quorum.local;

import io.millrace.metadata.ClusterImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.Uuid;

/**
 * The file {@code identity} in the metadata directory: which broker of which cluster the data directory belongs to.
 *
 * <pre>
 *  0  header        see {@link FileHeader}
 * 24  broker id     int32: -1 before the broker belongs to a cluster, -2 - id after the cluster has removed it
 * 28  cluster id    2 x int64: still set after the cluster has removed the broker
 * 44  directory id  2 x int64
 * 60  crc           int32: CRC32C of bytes 24 to 59
 * </pre>
 *
 * @param directoryId of the metadata directory (KIP-858). Identifies the broker as a member of the Raft group
 */
public record NodeIdentity(int brokerId, Uuid clusterId, Uuid directoryId) {
    /** Id of the first broker if the configuration has none. */
    public static final int FIRST_BROKER_ID = 0;

    private static final int NO_BROKER_ID = -1;
    private static final int FIRST_REMOVED_ID = -2;
    private static final int BODY_OFFSET = FileHeader.BYTES;
    private static final int BODY_BYTES = 36;
    private static final int CRC_OFFSET = BODY_OFFSET + BODY_BYTES;
    private static final int BYTES = CRC_OFFSET + Integer.BYTES;

    /**
     * Reads the identity, or creates that of the first broker of a new cluster.
     *
     * @param metaDirectory created if absent
     * @param configuredId broker id in the configuration, if there is one
     * @throws CorruptMetadataException if the file is damaged or from a newer version of Millrace
     * @throws IOException if the directory belongs to a broker with another id
     */
    public static NodeIdentity readOrCreate(Path metaDirectory, OptionalInt configuredId) throws IOException {
        return readOrCreate(metaDirectory, configuredId, Optional.empty());
    }

    /** As {@link #readOrCreate(Path, OptionalInt)}, with the id that a new cluster gets instead of a random one. */
    public static NodeIdentity readOrCreate(Path metaDirectory, OptionalInt configuredId, Optional<Uuid> newClusterId)
            throws IOException {
        MetadataDirectory directory = MetadataDirectory.create(metaDirectory);
        if (!Files.exists(directory.identity())) {
            return create(directory, configuredId.orElse(FIRST_BROKER_ID), newClusterId.orElseGet(Uuid::randomUuid));
        }
        NodeIdentity identity = read(directory.identity());
        if (!identity.isMember()) {
            throw new IOException("The broker of " + metaDirectory
                    + " has not finished joining a cluster. Start it with --join again, or use another data directory");
        }
        if (configuredId.isPresent() && configuredId.getAsInt() != identity.brokerId) {
            throw new IOException("The configured broker id is " + configuredId.getAsInt() + ", but " + metaDirectory
                    + " belongs to broker " + identity.brokerId);
        }
        return identity;
    }

    /**
     * Reads the identity of a broker that joins a cluster, or creates one that has only a directory id. That id stays the same when joining is
     * interrupted and repeated. {@link #assign} adds the rest.
     */
    public static NodeIdentity readOrCreateUnassigned(Path metaDirectory) throws IOException {
        MetadataDirectory directory = MetadataDirectory.create(metaDirectory);
        return Files.exists(directory.identity())
                ? read(directory.identity())
                : create(directory, NO_BROKER_ID, Uuid.ZERO_UUID);
    }

    /** Whether the directory belongs to a broker of a cluster. The cluster may have removed the broker without its knowledge. */
    public static boolean isMember(Path metaDirectory) throws IOException {
        Path file = new MetadataDirectory(metaDirectory).identity();
        return Files.exists(file) && read(file).isMember();
    }

    /**
     * Records that the cluster has removed the broker. If it joins again, it has the same broker id, because it may have the last replicas of
     * some partitions, but a new directory id, because it is a new member of the Raft group.
     */
    public static void markRemoved(Path metaDirectory, Uuid nextDirectoryId) throws IOException {
        MetadataDirectory directory = new MetadataDirectory(metaDirectory);
        NodeIdentity last = read(directory.identity());
        int removedId = last.isMember() ? FIRST_REMOVED_ID - last.brokerId : last.brokerId;
        new NodeIdentity(removedId, last.clusterId, nextDirectoryId).write(directory);
    }

    /** Creates the id with which this directory joins its cluster again. The first half stays, so that the cluster recognises it. */
    public Uuid nextDirectoryId() {
        return new Uuid(directoryId.getMostSignificantBits(), Uuid.randomUuid().getLeastSignificantBits());
    }

    /** Whether two different ids belong to the same directory. See {@link #nextDirectoryId}. */
    public static boolean isSuccessor(Uuid next, Uuid earlier) {
        return !next.equals(earlier) && next.getMostSignificantBits() == earlier.getMostSignificantBits();
    }

    /** Whether the file is damaged, or is missing although there are metadata or logs. */
    public static boolean isLost(Path metaDirectory) throws IOException {
        MetadataDirectory directory = new MetadataDirectory(metaDirectory);
        if (!Files.exists(directory.identity())) {
            return directory.hasMetadata() || LogDirIds.hasLogsBeside(metaDirectory);
        }
        try {
            var _ = read(directory.identity());
            return false;
        } catch (CorruptMetadataException e) {
            return !e.isFromNewerVersion();
        }
    }

    /** Returns when the file is durable. */
    public void write(Path metaDirectory) throws IOException {
        write(MetadataDirectory.create(metaDirectory));
    }

    /** False before the broker has created or joined a cluster, and after its cluster has removed it. */
    public boolean isMember() {
        return brokerId >= 0;
    }

    /** The id that the broker had until its cluster removed it. */
    public OptionalInt removedBrokerId() {
        return brokerId <= FIRST_REMOVED_ID ? OptionalInt.of(FIRST_REMOVED_ID - brokerId) : OptionalInt.empty();
    }

    /** Writes the ids that the broker has in the cluster it has created or joined. */
    public NodeIdentity assign(Path metaDirectory, int newBrokerId, Uuid newClusterId) throws IOException {
        NodeIdentity assigned = new NodeIdentity(newBrokerId, newClusterId, directoryId);
        if (!assigned.equals(this)) {
            assigned.write(MetadataDirectory.create(metaDirectory));
        }
        return assigned;
    }

    /** Makes the broker a new member of the Raft group. */
    public NodeIdentity replaceDirectoryId(Path metaDirectory, Uuid newDirectoryId) throws IOException {
        NodeIdentity replaced = new NodeIdentity(brokerId, clusterId, newDirectoryId);
        replaced.write(MetadataDirectory.create(metaDirectory));
        return replaced;
    }

    /** @throws IOException if the image belongs to another cluster. An image without a cluster id fits every broker */
    public void requireCluster(ClusterImage image) throws IOException {
        if (!image.clusterId().equals(Uuid.ZERO_UUID) && !image.clusterId().equals(clusterId)) {
            throw new IOException("The metadata belongs to cluster " + image.clusterId()
                    + ", but this broker belongs to cluster " + clusterId);
        }
    }

    private static NodeIdentity create(MetadataDirectory directory, int brokerId, Uuid clusterId) throws IOException {
        if (directory.hasMetadata()) {
            throw new CorruptMetadataException("The file " + directory.identity()
                    + " is missing, but the directory has metadata. Restore only this file from a backup");
        }
        NodeIdentity identity = new NodeIdentity(brokerId, clusterId, Uuid.randomUuid());
        identity.write(directory);
        return identity;
    }

    private void write(MetadataDirectory directory) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        FileHeader.write(bytes, FileHeader.Kind.IDENTITY, 0);
        bytes.putInt(brokerId)
                .putLong(clusterId.getMostSignificantBits())
                .putLong(clusterId.getLeastSignificantBits())
                .putLong(directoryId.getMostSignificantBits())
                .putLong(directoryId.getLeastSignificantBits());
        bytes.putInt(FileHeader.crc(bytes, BODY_OFFSET, BODY_BYTES));
        directory.replace(directory.identity(), bytes.flip());
    }

    private static NodeIdentity read(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        FileHeader.read(bytes, FileHeader.Kind.IDENTITY, file);
        if (bytes.limit() != BYTES) {
            throw CorruptMetadataException.at(
                    file, bytes.limit(), "the file has " + bytes.limit() + " bytes instead of " + BYTES);
        }
        if (bytes.getInt(CRC_OFFSET) != FileHeader.crc(bytes, BODY_OFFSET, BODY_BYTES)) {
            throw CorruptMetadataException.at(file, CRC_OFFSET, "the checksum is wrong");
        }
        int brokerId = bytes.getInt();
        Uuid clusterId = new Uuid(bytes.getLong(), bytes.getLong());
        return new NodeIdentity(brokerId, clusterId, new Uuid(bytes.getLong(), bytes.getLong()));
    }
}
