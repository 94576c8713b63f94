package io.millrace.broker.cluster;

import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ratis.QuorumMembership;
import io.millrace.metadata.ratis.RatisSettings;
import io.millrace.metadata.ratis.state.QuorumMember;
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
            if (QuorumVoters.hasTwoBrokers(metadata.image())) {
                leaveQuorumOfTwo();
            } else {
                transferControllerAfterChangeOfVoters();
                awaitChangeOfVoters();
            }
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
     * The controller cannot hand over during a change, and the voter that it is adding may be its only successor. A change can also begin
     * just before the transfer, which then fails and is repeated.
     */
    private void transferControllerAfterChangeOfVoters() throws IOException {
        long startNanos = System.nanoTime();
        while (true) {
            boolean isLastAttempt = System.nanoTime() - startNanos >= VOTER_CHANGE_MAX.toNanos();
            if (isLastAttempt || !membership.isLeader() || !membership.isChanging()) {
                try {
                    transferController();
                    return;
                } catch (IOException e) {
                    if (isLastAttempt || !membership.isChanging()) {
                        throw e;
                    }
                }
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
            LOG.info("Broker {} is {} the active controller", successor.get(), transferred ? "now" : "not yet");
        }
    }

    private void awaitChangeOfVoters() throws IOException {
        long startNanos = System.nanoTime();
        while ((isOneOfTwoVoters() || membership.isChanging())
                && !successors().isEmpty()
                && System.nanoTime() - startNanos < CONTROLLER_MAX.toNanos()) {
            StartupWait.sleep(CHECK_INTERVAL.toMillis());
        }
    }

    /** The other broker makes itself the only voter, and needs this broker's vote until that is committed. */
    private void leaveQuorumOfTwo() throws IOException {
        long startNanos = System.nanoTime();
        while (isNeededByOtherBroker()) {
            if (System.nanoTime() - startNanos > LEAVE_QUORUM_MAX.toNanos()) {
                LOG.warn(
                        "The other broker has not become the only voter in time. Until this broker runs again, the cluster may be unable to change its metadata");
                return;
            }
            try {
                if (!membership.isChanging()) {
                    transferController();
                }
            } catch (IOException e) {
                LOG.debug("The other broker has not become the controller, will retry", e);
            }
            StartupWait.sleep(CHECK_INTERVAL.toMillis());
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

    private boolean isOneOfTwoVoters() throws IOException {
        List<String> voters = voters();
        return voters.size() == 2 && voters.stream().anyMatch(this::isSelf);
    }

    private List<String> voters() throws IOException {
        return membership.members().stream()
                .filter(QuorumMember::isVoter)
                .map(QuorumMember::peer)
                .toList();
    }

    private boolean isSelf(String peer) {
        return peer.startsWith(brokerId + ".");
    }

    private List<String> successors() throws IOException {
        return ControllerTransfer.of(brokerId, membership).successors(metadata.image());
    }
}
