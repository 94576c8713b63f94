package io.millrace.broker.cluster;

import io.millrace.broker.cluster.controller.ControllerTransfer;
import io.millrace.broker.cluster.controller.TransferAttempts;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves work away from this broker while one of its disks stalls, because everything that uses the disk waits. Other
 * brokers take over the controller role and the partitions. Then clients are refused, since this broker cannot tell
 * them the new leaders: its metadata log stalls, too. They are accepted again when the metadata is up to date. A timer
 * calls {@link #tick}.
 */
final class StalledDiskHandler {
    private static final Logger LOG = LoggerFactory.getLogger(StalledDiskHandler.class);

    private final BooleanSupplier isStalled;
    private final BooleanSupplier hasOutdatedLeaders;
    private final BrokerHeartbeats heartbeats;
    private final ControllerTransfer controller;
    private final MetadataLog metadata;
    private final Consumer<Boolean> refuseClients;
    private final TransferAttempts transfers;
    private volatile boolean catchingUp;
    private volatile boolean refusingClients;

    /**
     * @param isStalled whether any disk stalls
     * @param hasOutdatedLeaders whether this broker is demoted and lacks that metadata. Clients are then refused, too
     * @param refuseClients called with true when clients must use other brokers, and with false when they may return
     */
    StalledDiskHandler(
            BooleanSupplier isStalled,
            BooleanSupplier hasOutdatedLeaders,
            BrokerHeartbeats heartbeats,
            ControllerTransfer controller,
            MetadataLog metadata,
            Consumer<Boolean> refuseClients) {
        this.isStalled = isStalled;
        this.hasOutdatedLeaders = hasOutdatedLeaders;
        this.heartbeats = heartbeats;
        this.controller = controller;
        this.transfers = new TransferAttempts(controller);
        this.metadata = metadata;
        this.refuseClients = refuseClients;
    }

    void tick() throws IOException {
        boolean stalled = isStalled.getAsBoolean();
        boolean stalledController = stalled && controller.isController();
        if (stalledController && !transfers.isRunning()) {
            transferController(metadata.image());
        }
        heartbeats.requestFence(stalled && !stalledController);
        boolean outdated = hasOutdatedLeaders.getAsBoolean();
        if ((heartbeats.isFencedAsRequested() || outdated) && !refusingClients) {
            refusingClients = true;
            refuseClients.accept(true);
        } else if (refusingClients && !stalled && !outdated && !catchingUp) {
            acceptClientsWhenCaughtUp();
        }
    }

    private void transferController(ClusterImage image) throws IOException {
        List<String> successors = controller.successors(image);
        if (!successors.isEmpty()) {
            String successor = transfers.start(successors);
            LOG.warn("A disk of this broker stalls. Transferring the controller role to {}", successor);
        }
    }

    /**
     * With old metadata, this broker would still consider itself the leader of its former partitions. Records that it
     * acknowledged alone would be truncated.
     */
    private void acceptClientsWhenCaughtUp() {
        catchingUp = true;
        var _ = metadata.latest().whenComplete((image, failure) -> {
            if (failure == null) {
                refusingClients = false;
                refuseClients.accept(false);
            }
            catchingUp = false;
        });
    }
}
