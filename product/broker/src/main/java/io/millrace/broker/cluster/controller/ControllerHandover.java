package io.millrace.broker.cluster.controller;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.SlowBrokers;
import io.millrace.quorum.ratis.RatisSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the controller role to another voter while this broker is in maintenance or demoted, also after it has been elected again. A timer calls
 * {@link #tick}.
 */
public final class ControllerHandover {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerHandover.class);

    /** The cluster accepts no changes during an attempt. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final int brokerId;
    private final ControllerTransfer controller;
    private final TransferAttempts attempts;
    private long lastAttemptNanos;

    public ControllerHandover(int brokerId, ControllerTransfer controller) {
        this.brokerId = brokerId;
        this.controller = controller;
        this.attempts = new TransferAttempts(controller);
    }

    /** @param isBeingDemoted whether this broker has decided to demote itself */
    public void tick(ClusterImage image, boolean isBeingDemoted, long nowNanos) throws IOException {
        boolean isDue = !attempts.isRunning() && (!attempts.hasStarted() || nowNanos - lastAttemptNanos >= RETRY_NANOS);
        if (!(isBeingDemoted || isUnfit(image, brokerId)) || !isDue || !controller.isController()) {
            return;
        }
        List<String> successors = new ArrayList<>(controller.successors(image));
        image.members().values().stream()
                .filter(member -> isUnfit(image, member.id()))
                .forEach(member -> successors.remove(RatisSettings.peerId(member.id(), member.directory())));
        if (!successors.isEmpty()) {
            lastAttemptNanos = nowNanos;
            String successor = attempts.start(successors);
            LOG.info(
                    "This broker is {}. Transferring the controller role to {}",
                    image.moves().isInMaintenance(brokerId) ? "in maintenance" : "slow",
                    successor);
        }
    }

    private static boolean isUnfit(ClusterImage image, int id) {
        return image.moves().isInMaintenance(id) || SlowBrokers.isMarked(image, id);
    }
}
