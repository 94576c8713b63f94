package io.millrace.metadata.controller;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.MoveReplicas;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.clock.ClockReports;
import io.millrace.metadata.clock.MajorityTime;
import io.millrace.metadata.controller.BrokerLiveness.Heartbeat;
import io.millrace.metadata.controller.BrokerLiveness.HeartbeatResponse;
import io.millrace.metadata.load.LoadReport;
import io.millrace.metadata.load.LoadReports;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tasks of the active controller: handles heartbeats, fences brokers, elects preferred leaders and moves replicas. {@link #activate} and
 * {@link #deactivate} follow the leadership of the metadata quorum. A timer calls {@link #tick} several times a session. Thread-safe; nothing blocks.
 */
public final class ControllerTasks {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerTasks.class);

    private final MetadataLog log;
    private final Settings settings;
    private final LongSupplier nanoTime;
    /** Guards everything below. */
    private final ReentrantLock lock = new ReentrantLock();

    private final BrokerLiveness liveness;
    private final LoadReports loads = new LoadReports();
    private final ClockReports clocks = new ClockReports();
    private final MoveScheduler scheduler;
    private final LeaderRamp ramp;
    private final Set<ChangeBrokerState> pendingFencing = new HashSet<>();
    private boolean active;
    private volatile long term;
    private boolean isElectionPending;
    private boolean isReassignmentPending;
    private long nextElection;

    /**
     * @param sessionNanos broker.session.timeout.ms
     * @param electPreferred auto.leader.rebalance.enable
     * @param electionNanos leader.imbalance.check.interval.seconds
     */
    public record Settings(
            long sessionNanos, boolean electPreferred, long electionNanos, MoveScheduler.Settings replicas) {}

    /** @param nanoTime a monotonic clock */
    public ControllerTasks(MetadataLog log, Settings settings, LongSupplier nanoTime) {
        this.log = log;
        this.settings = settings;
        this.nanoTime = nanoTime;
        liveness = new BrokerLiveness(settings.sessionNanos());
        scheduler = new MoveScheduler(settings.replicas());
        ramp = new LeaderRamp(settings.electionNanos());
    }

    /**
     * Called when this broker has become the controller and its image is current.
     *
     * @param newTerm term of the leadership. Decisions have no effect in a later one
     */
    public void activate(long newTerm) {
        lock.lock();
        try {
            long now = nanoTime.getAsLong();
            active = true;
            term = newTerm;
            liveness.reset(log.image(), now);
            loads.clear();
            scheduler.reset(now);
            nextElection = now + settings.electionNanos();
        } finally {
            lock.unlock();
        }
    }

    /** Called when this broker is no longer the controller. */
    public void deactivate() {
        lock.lock();
        try {
            active = false;
            loads.clear();
        } finally {
            lock.unlock();
        }
    }

    /** The term in which this broker is the controller; empty if it is not. */
    OptionalLong activeTerm() {
        lock.lock();
        try {
            return active ? OptionalLong.of(term) : OptionalLong.empty();
        } finally {
            lock.unlock();
        }
    }

    Settings settings() {
        return settings;
    }

    LeaderRamp ramp() {
        return ramp;
    }

    LoadReports loads() {
        return loads;
    }

    /** See {@link BrokerLiveness#setRefusedSince}. */
    public void setRefusedSince(Map<Integer, Long> since) {
        lock.lock();
        try {
            liveness.setRefusedSince(since);
        } finally {
            lock.unlock();
        }
    }

    /** See {@link BrokerLiveness#setUnreachable}. */
    public void setUnreachable(Set<Integer> brokers) {
        withLock(() -> liveness.setUnreachable(brokers, log.image()));
    }

    /** See {@link BrokerLiveness#setFormerController}. */
    public void setFormerController(BrokerRegistration broker) {
        withLock(() -> liveness.setFormerController(broker));
    }

    /** See {@link BrokerLiveness#overdue}. Empty unless this broker is the controller. */
    public Set<Integer> overdueBrokers(long heartbeatNanos) {
        lock.lock();
        try {
            return active ? liveness.overdue(log.image(), heartbeatNanos, nanoTime.getAsLong()) : Set.of();
        } finally {
            lock.unlock();
        }
    }

    /** Returns how long the next {@link #tick} may wait, unless the image changes or a connection ends. */
    public long restNanos() {
        lock.lock();
        try {
            if (!active) {
                return Long.MAX_VALUE;
            }
            long now = nanoTime.getAsLong();
            boolean isElecting = settings.electPreferred() && now - nextElection >= 0;
            return isElecting || isReassignmentPending ? 0 : liveness.nanosUntilOverdue(log.image(), now);
        } finally {
            lock.unlock();
        }
    }

    /** See {@link BrokerLiveness#extendSessions}. */
    public void extendSessions(Set<Integer> brokers) {
        withLock(() -> liveness.extendSessions(brokers, nanoTime.getAsLong()));
    }

    /** Fences a broker until its next heartbeat. */
    public CompletableFuture<?> fence(BrokerRegistration broker) {
        return log.submit(new ChangeBrokerState(broker.id(), broker.epoch(), BrokerState.FENCED), term);
    }

    /** See {@link BrokerLiveness#mayRegister}. NOT_CONTROLLER if another broker has to decide. */
    public Errors mayRegister(int brokerId, Uuid incarnation) {
        lock.lock();
        try {
            return active
                    ? liveness.mayRegister(brokerId, incarnation, log.image(), nanoTime.getAsLong())
                    : Errors.NOT_CONTROLLER;
        } finally {
            lock.unlock();
        }
    }

    /** Stores the load report of a broker. NOT_CONTROLLER if another broker needs it. */
    public Errors report(LoadReport report) {
        lock.lock();
        try {
            return active ? loads.add(report, log.image(), nanoTime.getAsLong()) : Errors.NOT_CONTROLLER;
        } finally {
            lock.unlock();
        }
    }

    /** Takes in the clock of a broker, and returns the time of a majority of the voters, if so many have reported. */
    public Optional<MajorityTime> reportClock(int brokerId, long timeMs, boolean isConfirmed, List<Integer> voters) {
        lock.lock();
        try {
            return clocks.add(brokerId, timeMs, isConfirmed, voters, nanoTime.getAsLong());
        } finally {
            lock.unlock();
        }
    }

    /** Handles a heartbeat. The future completes when the resulting commands are applied, and never fails. */
    public CompletableFuture<HeartbeatResponse> heartbeat(Heartbeat heartbeat) {
        ramp.report(heartbeat.latencyNanos());
        HeartbeatResponse response = decide(heartbeat);
        CompletableFuture<HeartbeatResponse> applied = CompletableFuture.completedFuture(response);
        for (MetadataCommand command : response.commands()) {
            applied = applied.thenCombine(
                    log.submit(command, term).thenApply(MetadataLog.Applied::result), ControllerTasks::withResult);
        }
        return applied.exceptionally(failure -> {
            LOG.info("Cannot apply the changes after {}: {}", heartbeat, failure.toString());
            return HeartbeatResponse.error(Errors.forException(cause(failure)));
        });
    }

    private HeartbeatResponse decide(Heartbeat heartbeat) {
        lock.lock();
        try {
            return active
                    ? liveness.heartbeat(heartbeat, log.image(), nanoTime.getAsLong())
                    : HeartbeatResponse.error(Errors.NOT_CONTROLLER);
        } finally {
            lock.unlock();
        }
    }

    private static HeartbeatResponse withResult(HeartbeatResponse response, CommandResult result) {
        return result instanceof CommandResult.Refused refused ? HeartbeatResponse.error(refused.error()) : response;
    }

    private static Throwable cause(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? failure : cause;
    }

    /** Fences brokers, elects preferred leaders and moves replicas where that is due. */
    public void tick() {
        for (ChangeBrokerState fencing : nextFencing()) {
            LOG.warn("Fencing broker {}: it has stopped, or its session has timed out", fencing.brokerId());
            var _ = log.submit(fencing, term)
                    .whenComplete((applied, failure) -> withLock(() -> pendingFencing.remove(fencing)));
        }
        int electionSize = startElection();
        if (electionSize > 0) {
            electPreferredLeaders(electionSize);
        }
        submitMoves(nextMoves());
    }

    private List<ChangeBrokerState> nextFencing() {
        lock.lock();
        try {
            return active
                    ? liveness.fenceExpired(log.image(), nanoTime.getAsLong()).stream()
                            .filter(pendingFencing::add)
                            .toList()
                    : List.of();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the number of preferred leaders to elect now. */
    private int startElection() {
        lock.lock();
        try {
            long now = nanoTime.getAsLong();
            if (!active || !settings.electPreferred() || isElectionPending || now - nextElection < 0) {
                return 0;
            }
            int size = ramp.allowed(now);
            isElectionPending = size > 0;
            return size;
        } finally {
            lock.unlock();
        }
    }

    private void electPreferredLeaders(int size) {
        CompletableFuture<Integer> elected = PreferredLeaderElection.plan(log.image(), size)
                .map(election -> log.submit(election, term).handle((applied, _) -> countElected(applied)))
                .orElseGet(() -> CompletableFuture.completedFuture(0));
        var _ = elected.thenAccept(count -> withLock(() -> electionEnded(count)));
    }

    private static int countElected(MetadataLog.@Nullable Applied applied) {
        return applied != null && applied.result() instanceof CommandResult.PartitionResults partitions
                ? (int) partitions.results().stream()
                        .filter(result -> result.error() == Errors.NONE)
                        .count()
                : 0;
    }

    /** Elections follow each other until one changes nothing. */
    private void electionEnded(int elected) {
        long now = nanoTime.getAsLong();
        isElectionPending = false;
        ramp.changed(elected, now);
        if (elected == 0) {
            nextElection = now + settings.electionNanos();
        }
    }

    private List<MetadataCommand> nextMoves() {
        lock.lock();
        try {
            if (!active || isReassignmentPending) {
                return List.of();
            }
            ClusterImage image = log.image();
            long now = nanoTime.getAsLong();
            List<MetadataCommand> next = scheduler.next(image, loads.complete(image, now), now);
            isReassignmentPending = !next.isEmpty();
            return next;
        } finally {
            lock.unlock();
        }
    }

    private void submitMoves(List<MetadataCommand> commands) {
        if (!commands.isEmpty()) {
            var _ = CompletableFuture.allOf(
                            commands.stream().map(this::submitLogged).toArray(CompletableFuture<?>[]::new))
                    .whenComplete((applied, failure) -> withLock(() -> isReassignmentPending = false));
        }
    }

    private CompletableFuture<?> submitLogged(MetadataCommand command) {
        if (command instanceof MoveReplicas move) {
            LOG.info("Moving {} partition(s): {}", move.moves().size(), move.reason());
        } else if (command instanceof AlterReassignments alter) {
            LOG.info(
                    "Adding or replacing replicas of {} partition(s)",
                    alter.targets().size());
        }
        return log.submit(command, term);
    }

    private void withLock(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }
}
