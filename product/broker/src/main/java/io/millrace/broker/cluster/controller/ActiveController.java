package io.millrace.broker.cluster.controller;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.controller.ControllerTasks;
import io.millrace.metadata.controller.QuorumState;
import io.millrace.quorum.ratis.QuorumMembership;
import io.millrace.quorum.ratis.RatisSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of the active controller while this broker leads the metadata quorum: {@link ControllerTasks}, and the
 * choice of the quorum's voters. A timer calls {@link #tick}, whose thread owns the state.
 */
public final class ActiveController {
    private static final Logger LOG = LoggerFactory.getLogger(ActiveController.class);

    /** Several heartbeats of the quorum, and less than half of a usual session. */
    private static final long VOTER_ANSWERS_WITHIN_MS = 1_000;

    private final int brokerId;
    private final long heartbeatNanos;
    private final TransferAttempts transfers;
    private final QuorumMembership membership;
    private final ControllerTasks tasks;
    private final QuorumVoters voters;
    /** The term in which this broker is the controller; empty if it is not. */
    private OptionalLong term = OptionalLong.empty();

    private Set<Integer> unreachableObservers = Set.of();

    /** Members that have been admitted but have not registered, with the time at which this broker learned of them. */
    private volatile Map<ClusterMember, Long> unregisteredSince = Map.of();

    private @Nullable StepDown stepDown;

    private record StepDown(CompletableFuture<?> fenced, List<String> successors) {}

    public ActiveController(int brokerId, QuorumMembership membership, ControllerTasks tasks, long heartbeatNanos) {
        this.heartbeatNanos = heartbeatNanos;
        this.transfers = new TransferAttempts(ControllerTransfer.of(brokerId, membership));
        this.brokerId = brokerId;
        this.membership = membership;
        this.tasks = tasks;
        this.voters = new QuorumVoters(membership);
    }

    public void tick(ClusterImage image, long nowNanos) throws IOException {
        OptionalLong currentTerm = membership.leaderTerm();
        boolean termChanged = !currentTerm.equals(term);
        if (termChanged) {
            term = currentTerm;
            if (currentTerm.isPresent()) {
                LOG.info("This broker is now the active controller");
                tasks.activate(currentTerm.getAsLong());
            } else {
                LOG.info("This broker is no longer the active controller");
                tasks.deactivate();
            }
        }
        if (currentTerm.isPresent()) {
            tasks.setRefusedSince(unreachableSince(image));
            updateUnreachableObservers(image);
        } else {
            membership
                    .leader()
                    .map(RatisSettings::brokerId)
                    .filter(id -> id != brokerId)
                    .map(image.brokers()::get)
                    .ifPresent(tasks::setFormerController);
        }
        tasks.tick();
        stepDownIfUnreachable(image);
        updateUnregistered(image, nowNanos);
        // The image may be older than the new term, and lack brokers that have joined since.
        voters.tick(image, nowNanos, currentTerm.isPresent() && !termChanged);
    }

    /** The term in which this broker was the controller at the last {@link #tick}; empty if it was not. */
    public OptionalLong term() {
        return term;
    }

    /** See {@link ControllerTasks#restNanos}. */
    public long restNanos() {
        return stepDown == null ? tasks.restNanos() : 0;
    }

    /**
     * The quorum runs on the connections that its leader opens, and heartbeats on those that the brokers open. A controller that nobody can
     * connect to would stay the leader, and fence all other brokers.
     */
    private void stepDownIfUnreachable(ClusterImage image) {
        @Nullable StepDown begun = stepDown;
        if (begun != null && begun.fenced().isDone()) {
            stepDown = null;
            if (term.isPresent() && !transfers.isRunning()) {
                var _ = transfers.start(begun.successors());
            }
        }
        Set<Integer> overdue = tasks.overdueBrokers(heartbeatNanos);
        if (overdue.size() < 2) {
            return;
        }
        List<QuorumState.Member> cutOff =
                membership.quorum().majorityThatCannotReachLeader(overdue, VOTER_ANSWERS_WITHIN_MS);
        if (cutOff.isEmpty()) {
            return;
        }
        tasks.extendSessions(overdue);
        @Nullable BrokerRegistration self = image.brokers().get(brokerId);
        if (stepDown == null && !transfers.isRunning()) {
            LOG.warn(
                    "The brokers {} answer this controller, but their heartbeats do not arrive. They take over its partitions and"
                            + " its role. Check that other brokers can connect to the advertised address of this one",
                    cutOff.stream().map(QuorumState.Member::brokerId).toList());
            // First, because afterwards it gets no metadata, and could not name the new leaders to its clients.
            stepDown = new StepDown(
                    self == null ? CompletableFuture.completedFuture(null) : tasks.fence(self),
                    cutOff.stream()
                            .map(voter -> RatisSettings.peerId(voter.brokerId(), voter.directory()))
                            .toList());
        }
    }

    private void updateUnreachableObservers(ClusterImage image) {
        Set<Integer> unreachable = new HashSet<>();
        for (ClusterMember broker : image.members().values()) {
            if (membership.isUnreachableObserver(RatisSettings.peerId(broker.id(), broker.directory()))) {
                unreachable.add(broker.id());
                if (!unreachableObservers.contains(broker.id())) {
                    LOG.warn(
                            "Broker {} runs, but connections to it at {} fail. Other brokers take over its partitions."
                                    + " Check the firewall and its advertised address",
                            broker.id(),
                            broker.address());
                }
            }
        }
        unreachableObservers = unreachable;
        tasks.setUnreachable(unreachable);
    }

    /** Brokers whose addresses refuse connections, with the time since when they do. */
    private Map<Integer, Long> unreachableSince(ClusterImage image) {
        Map<Integer, Long> since = new HashMap<>();
        image.members()
                .values()
                .forEach(broker -> membership
                        .refusedSince(RatisSettings.peerId(broker.id(), broker.directory()))
                        .ifPresent(nanos -> since.put(broker.id(), nanos)));
        return since;
    }

    private void updateUnregistered(ClusterImage image, long nowNanos) {
        Map<ClusterMember, Long> before = unregisteredSince;
        unregisteredSince = image.members().values().stream()
                .filter(broker -> !image.brokers().containsKey(broker.id()))
                .collect(Collectors.toUnmodifiableMap(
                        Function.identity(), broker -> before.getOrDefault(broker, nowNanos)));
    }

    /**
     * The state of the quorum, with the members that have not registered yet. Only while this broker is the controller.
     * Safe for any thread.
     */
    public QuorumState quorum() throws IOException {
        QuorumState state = membership.quorum();
        List<QuorumState.Member> members = new ArrayList<>(state.members());
        Set<Uuid> inQuorum = members.stream().map(QuorumState.Member::directory).collect(Collectors.toSet());
        long now = System.nanoTime();
        unregisteredSince.forEach((broker, since) -> {
            if (!inQuorum.contains(broker.directory())) {
                long silentMs = TimeUnit.NANOSECONDS.toMillis(now - since);
                members.add(new QuorumState.Member(broker.id(), broker.directory(), false, -1, silentMs));
            }
        });
        return new QuorumState(state.leaderId(), state.term(), state.committed(), members);
    }
}
