package io.millrace.broker.cluster;

import io.millrace.broker.cluster.controller.ControllerTransfer;
import io.millrace.broker.cluster.controller.QuorumVoters;
import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.quorum.ratis.QuorumMembership;
import io.millrace.quorum.ratis.RatisSettings;
import io.millrace.quorum.ratis.state.QuorumMember;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Controlled shutdown of a cluster member: other brokers take over its partitions and, if it is the controller, that
 * role. Each step has a time limit. If nobody can take over, the broker stops all the same.
 */
record ControlledShutdown(
        int brokerId, MetadataLog metadata, QuorumMembership membership, BrokerHeartbeats heartbeats) {
    private static final Logger LOG = LoggerFactory.getLogger(ControlledShutdown.class);
    /** Well below the time after which supervisors usually kill a process. */
    private static final Duration PARTITIONS_MAX = Duration.ofSeconds(15);
    /** Without any response of the controller. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

    /** A new voter has to start Ratis first. */
    private static final Duration VOTER_CHANGE_MAX = Duration.ofSeconds(10);

    /** If one of two voters stops too early, the cluster cannot change until it returns. */
    private static final Duration LEAVE_QUORUM_MAX = Duration.ofSeconds(30);

    private static final Duration CONTROLLER_MAX = Duration.ofSeconds(5);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    void run() {
        try {
            transferPartitions();
            leaveQuorum(QuorumVoters.hasTwoBrokers(metadata.image()));
        } catch (IOException e) {
            LOG.info("This broker stops before others have taken over everything that it leads: {}", e.getMessage());
        }
    }

    private void transferPartitions() throws IOException {
        long startNanos = System.nanoTime();
        CompletableFuture<Void> allowed = heartbeats.requestShutdown();
        while (StartupWait.await(allowed.thenApply(nothing -> true), CHECK_INTERVAL)
                .isEmpty()) {
            long now = System.nanoTime();
            if (now - startNanos > PARTITIONS_MAX.toNanos()
                    || now - Math.max(startNanos, heartbeats.lastResponseNanos()) > SILENCE_MAX.toNanos()) {
                LOG.warn("Other brokers have not taken over the partitions that this broker leads in time. It stops"
                        + " anyway");
                return;
            }
        }
    }

    /**
     * Hands over the controller role, and stays while a change of the voters needs this broker's vote. The controller cannot hand over during
     * a change. One can also begin just before the transfer, which then fails and is repeated.
     *
     * @param ofTwo whether there is only one other broker, which has to make itself the only voter
     */
    private void leaveQuorum(boolean ofTwo) throws IOException {
        long startNanos = System.nanoTime();
        long limitNanos = (ofTwo ? LEAVE_QUORUM_MAX : VOTER_CHANGE_MAX.plus(CONTROLLER_MAX)).toNanos();
        while (ofTwo ? isNeededByOtherBroker() : isNeededBySuccessor()) {
            if (System.nanoTime() - startNanos > limitNanos) {
                if (ofTwo) {
                    LOG.warn(
                            "The other broker has not become the only voter in time. Until this broker runs again, the cluster may be unable to change its metadata");
                }
                return;
            }
            try {
                if (!membership.isChanging()) {
                    transferController();
                }
            } catch (IOException e) {
                if (!ofTwo && !membership.isChanging()) {
                    throw e;
                }
                LOG.debug("No other broker has become the controller, will retry", e);
            }
            if (!ofTwo && !isChangingVoters()) {
                limitNanos = Math.min(limitNanos, System.nanoTime() - startNanos + CONTROLLER_MAX.toNanos());
            }
            StartupWait.sleep(CHECK_INTERVAL.toMillis());
        }
    }

    private void transferController() throws IOException {
        if (!membership.isLeader()) {
            return;
        }
        Optional<String> successor = successors().stream().findFirst();
        if (successor.isPresent()) {
            boolean transferred = StartupWait.await(
                            membership.transferLeadership(successor.get()).thenApply(nothing -> true), CONTROLLER_MAX)
                    .isPresent();
            LOG.info(
                    "Broker {} is {} the active controller",
                    RatisSettings.brokerId(successor.get()),
                    transferred ? "now" : "not yet");
        }
    }

    /** As long as its image shows this broker as unfenced, it may not have heard that it is being made a voter. */
    private boolean isNeededByOtherBroker() throws IOException {
        ClusterImage image = metadata.image();
        boolean otherRuns = image.members().values().stream()
                .filter(other -> other.id() != brokerId && image.isActiveBroker(other.id()))
                .anyMatch(other -> membership
                        .refusedSince(RatisSettings.peerId(other.id(), other.directory()))
                        .isEmpty());
        return otherRuns && (image.isActiveBroker(brokerId) || membership.mayHaveSeveralVoters());
    }

    /** The voter that the controller is adding may be its only successor. */
    private boolean isNeededBySuccessor() throws IOException {
        return isChangingVoters()
                || (!successors().isEmpty()
                        && (membership.isLeader() || membership.isChanging() || isOneOfTwoVoters()));
    }

    private boolean isChangingVoters() {
        return membership.isLeader() && membership.isChanging();
    }

    private boolean isOneOfTwoVoters() {
        List<QuorumMember> voters = membership.members();
        return voters.size() == 2
                && voters.stream().anyMatch(voter -> voter.peer().startsWith(brokerId + "."));
    }

    private List<String> successors() throws IOException {
        return ControllerTransfer.of(brokerId, membership).successors(metadata.image());
    }
}
