package io.millrace.quorum.witness;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.command.QuorumRecoveryImage;
import io.millrace.quorum.local.ClusterFile;
import io.millrace.quorum.local.LocalLogSalvage;
import io.millrace.quorum.local.NodeIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.Uuid;

/**
 * Lets a stand-alone broker continue with damaged, missing or older metadata ({@code millrace cluster recover}). Touches no log.
 *
 * @param image the metadata that is left
 * @param lostChanges at least this many commands are missing in it
 * @param wasMember whether the broker has belonged to a cluster of several, which may still have the metadata
 * @param heldRetention the settings that the recovery replaces by -1
 */
public record StandaloneRecovery(
        NodeIdentity identity,
        ClusterImage image,
        long lostChanges,
        boolean wasMember,
        List<HeldRetention.Setting> heldRetention) {
    /** Whether a stand-alone broker has used the directory, as far as its files tell. */
    public static boolean appliesTo(Path metaDirectory) throws IOException {
        return !ClusterFile.exists(metaDirectory)
                && (NodeIdentity.isLost(metaDirectory) || NodeIdentity.isMember(metaDirectory));
    }

    /** @param execute false to leave the metadata as it is */
    public static StandaloneRecovery run(Path metaDirectory, boolean execute) throws IOException {
        try (LocalLogSalvage log = new LocalLogSalvage(metaDirectory)) {
            Optional<NodeIdentity> known = NodeIdentity.isLost(metaDirectory)
                    ? Optional.empty()
                    : Optional.of(NodeIdentity.readOrCreate(metaDirectory, OptionalInt.empty()));
            LocalLogSalvage.Remains remains =
                    log.read(known.map(NodeIdentity::clusterId).orElseGet(Uuid::randomUuid));
            ClusterImage image = remains.image();
            NodeIdentity identity = known.orElseGet(() -> new NodeIdentity(
                    image.brokers().keySet().stream().findFirst().orElse(NodeIdentity.FIRST_BROKER_ID),
                    image.clusterId(),
                    Uuid.randomUuid()));
            identity.requireCluster(image);
            MetadataWitness witness = MetadataWitness.of(metaDirectory, identity);
            long lastVersion = Math.max(witness.version(), remains.lastVersion());
            long lost = lastVersion - remains.intactCommands();
            HeldRetention held = lost > 0 && !image.topics().isEmpty()
                    ? HeldRetention.of(image)
                    : new HeldRetention(image, List.of());
            var recovery = new StandaloneRecovery(identity, image, lost, witness.isMember(), held.replaced());
            if (execute) {
                log.replace(QuorumRecoveryImage.ofStandalone(held.image(), lastVersion));
                identity.write(metaDirectory);
                witness.setMember(false);
            }
            return recovery;
        }
    }
}
