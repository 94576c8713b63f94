package io.millrace.broker.cluster;

import io.millrace.quorum.local.CorruptMetadataException;
import io.millrace.quorum.local.LogDirIds;
import io.millrace.quorum.local.NodeIdentity;
import io.millrace.quorum.ratis.RatisSettings;
import io.millrace.quorum.ratis.UpgradableMetadataLog;
import io.millrace.quorum.witness.MetadataWitness;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;

/** Opens the metadata log only if it has what its {@link MetadataWitness} has seen, and names the next step otherwise. */
final class MetadataDamage {
    static final String REJOIN =
            "Start this broker with --join HOST:PORT of another broker of its cluster. It keeps its id and its"
                    + " records, and gets the metadata from the others";

    private MetadataDamage() {}

    static UpgradableMetadataLog openStandalone(Path metaDirectory, MetadataWitness witness) throws IOException {
        if (witness.isMember()) {
            throw withoutQuorum(metaDirectory).withNextStep(REJOIN);
        }
        try {
            long minVersion = Math.max(witness.version(), LogDirIds.hasLogsBeside(metaDirectory) ? 1 : 0);
            return UpgradableMetadataLog.openStandalone(metaDirectory, minVersion);
        } catch (CorruptMetadataException e) {
            throw e.isFromNewerVersion()
                    ? e
                    : e.withNextStep(
                            "No records were deleted. To continue with the metadata that is intact, run 'millrace cluster recover --data "
                                    + metaDirectory.resolveSibling("") + "'");
        }
    }

    /** Whether the broker has been a cluster member with its present identity, even if its metadata no longer says so. */
    static boolean wasMember(Path metaDirectory) throws IOException {
        return NodeIdentity.isMember(metaDirectory)
                && MetadataWitness.of(metaDirectory, NodeIdentity.readOrCreate(metaDirectory, OptionalInt.empty()))
                        .isMember();
    }

    static UpgradableMetadataLog openMember(RatisSettings settings, MetadataWitness witness) throws IOException {
        if (!UpgradableMetadataLog.isCluster(settings.metaDirectory())) {
            throw withoutQuorum(settings.metaDirectory());
        }
        UpgradableMetadataLog metadata = UpgradableMetadataLog.join(settings);
        if (witness.isMember() && metadata.image().version() == 0) {
            metadata.close();
            throw withoutQuorum(settings.metaDirectory());
        }
        return metadata;
    }

    private static CorruptMetadataException withoutQuorum(Path metaDirectory) {
        return new CorruptMetadataException("This broker belongs to a cluster, but " + metaDirectory
                + " lacks its metadata: files are missing, or it is an older copy");
    }
}
