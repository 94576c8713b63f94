package io.millrace.broker.cluster;

import io.millrace.metadata.MetadataCommand.DataLoss;
import io.millrace.quorum.local.CleanShutdownFile;
import io.millrace.system.BootId;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** Determines which records this broker may have lost at the end of its previous run. */
final class PreviousRun {

    private PreviousRun() {}

    /** Identifies the time since this machine was started. Zeros if the operating system has no such id. */
    static Uuid bootId() {
        return BootId.read()
                .map(id -> new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits()))
                .orElse(Uuid.ZERO_UUID);
    }

    /**
     * A process that was killed has lost nothing: the operating system still writes its data to disk. That needs the
     * machine to keep running. A data directory without a previous run is empty, whatever its broker id was used for
     * before.
     *
     * @param previous empty if no cluster member has run with this data directory
     * @param bootId of the present boot
     * @param durable whether topics without a {@code durability} of their own are kept on disk
     */
    static DataLoss loss(Optional<CleanShutdownFile> previous, Uuid bootId, boolean durable) {
        if (previous.isEmpty()) {
            return DataLoss.ALL;
        }
        boolean machineKeptRunning =
                !bootId.equals(Uuid.ZERO_UUID) && previous.get().boot().equals(bootId);
        if (previous.get().clean() || machineKeptRunning) {
            return DataLoss.NONE;
        }
        return durable ? DataLoss.MEMORY_TOPICS : DataLoss.ALL_BUT_DISK_TOPICS;
    }
}
