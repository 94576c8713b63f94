package io.millrace.quorum.witness;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.quorum.local.NodeIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code meta.witness}: a copy of the broker's identity, and the last metadata version that it has applied. It lies beside
 * the metadata directory, so it also reveals an older copy of that directory. Thread-safe.
 *
 * <pre>
 * {@link WitnessFile} MRMETWIT: broker id, cluster id (2), directory id (2), image version, 1 if the broker is a cluster member
 * </pre>
 */
public final class MetadataWitness implements MetadataLog.ImageListener {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataWitness.class);
    private static final int VALUES = 7;

    private final WitnessFile file;
    private final NodeIdentity identity;
    private long version;
    private boolean isMember;

    private MetadataWitness(WitnessFile file, NodeIdentity identity, long version, boolean isMember) {
        this.file = file;
        this.identity = identity;
        this.version = version;
        this.isMember = isMember;
    }

    /** Reads the witness of a broker. A file from the time of another identity does not count. */
    public static MetadataWitness of(Path metaDirectory, NodeIdentity identity) throws IOException {
        return read(metaDirectory)
                .filter(found -> found.identity.equals(identity))
                .orElseGet(() -> new MetadataWitness(file(metaDirectory), identity, 0, false));
    }

    private static Optional<MetadataWitness> read(Path metaDirectory) throws IOException {
        WitnessFile file = file(metaDirectory);
        return file.read(VALUES)
                .map(in -> new MetadataWitness(
                        file,
                        new NodeIdentity((int) in.get(), new Uuid(in.get(), in.get()), new Uuid(in.get(), in.get())),
                        in.get(),
                        in.get() == 1));
    }

    private static WitnessFile file(Path metaDirectory) {
        return new WitnessFile(path(metaDirectory), "MRMETWIT");
    }

    public static Path path(Path metaDirectory) {
        return metaDirectory.resolveSibling(metaDirectory.getFileName() + ".witness");
    }

    /** Writes the file {@code identity} again if it is damaged, or missing beside other data. */
    public static void repairIdentity(Path metaDirectory) throws IOException {
        Optional<MetadataWitness> copy = NodeIdentity.isLost(metaDirectory) ? read(metaDirectory) : Optional.empty();
        if (copy.isPresent()) {
            LOG.warn(
                    "The file 'identity' in {} is missing or damaged. Restoring it from its copy. Check the disk",
                    metaDirectory);
            copy.get().identity.write(metaDirectory);
        }
    }

    /** The metadata has had at least this version. */
    public synchronized long version() {
        return version;
    }

    /** Whether the broker has been a member of a metadata quorum. */
    public synchronized boolean isMember() {
        return isMember;
    }

    /** Returns when the change is durable. */
    public synchronized void setMember(boolean member) throws IOException {
        isMember = member;
        file.write(values(), true);
    }

    /** Has to be the first listener, so that nothing depends on an image before it is recorded. */
    @Override
    public synchronized void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        version = Math.max(version, after.version());
        isMember |= !after.members().isEmpty();
        file.raise(values());
    }

    private long[] values() {
        return new long[] {
            identity.brokerId(),
            identity.clusterId().getMostSignificantBits(),
            identity.clusterId().getLeastSignificantBits(),
            identity.directoryId().getMostSignificantBits(),
            identity.directoryId().getLeastSignificantBits(),
            version,
            isMember ? 1 : 0
        };
    }
}
