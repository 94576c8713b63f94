package io.millrace.replication.repair;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.replication.follower.CopyRequest;
import io.millrace.replication.follower.ReplicationEnvironment;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.RepairState;
import io.millrace.replication.tiered.RemoteCopies;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.LogStore;
import io.millrace.storage.PartitionLog;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The repair of one replica on this broker, until it has no damage and the controller knows that. Runs one round at a time. */
final class DamagedReplica {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedReplica.class);
    private static final int LAST_ROUNDS_MAX = 5;

    private final Partition partition;
    private final TopicIdPartition id;
    private final Services services;
    private final AtomicBoolean reporting = new AtomicBoolean();

    private volatile boolean needsCheck;
    private volatile RepairState state = RepairState.REPAIRING;

    /** What all repairs of a broker share. */
    record Services(
            int brokerId,
            LogStore logs,
            ReplicationEnvironment environment,
            RepairEvents events,
            Optional<RemoteCopies> remote) {}

    /** @param needsCheck whether the damage was found by an earlier run of the broker, so that its place is unknown */
    DamagedReplica(Partition partition, Services services, boolean needsCheck) {
        this.partition = partition;
        this.id = partition.id();
        this.services = services;
        this.needsCheck = needsCheck;
    }

    Partition partition() {
        return partition;
    }

    boolean isDamaged() {
        PartitionLog log = partition.logIfOpen();
        return log == null || !log.damage().isEmpty();
    }

    boolean isDone() {
        return !isDamaged() && !reporting.get() && !image().isDamaged(services.brokerId());
    }

    private PartitionImage image() {
        return partition.leaderAndEpoch().image();
    }

    /** Asks the other replicas and the object store until the damage is gone or all were asked. */
    CompletableFuture<RepairRound> runRound() {
        return partition.anyLog().thenCompose(_ -> findDamage()).thenCompose(_ -> {
            if (isDamaged()) {
                report(true);
            }
            RepairRound round =
                    new RepairRound(services.environment().metadata().image(), image(), services.brokerId());
            if (services.remote().isPresent() && services.remote().get().mayHaveRecords(id)) {
                round.addObjectStore();
            }
            return ask(round).thenCompose(_ -> end(round)).thenApply(_ -> round);
        });
    }

    private CompletableFuture<Void> findDamage() {
        return needsCheck
                ? services.logs().checks().check(id, 0, Long.MAX_VALUE).thenRun(() -> needsCheck = false)
                : CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> ask(RepairRound round) {
        RepairRound.Attempt attempt = isDamaged() ? round.next() : null;
        if (attempt == null) {
            return CompletableFuture.completedFuture(null);
        }
        LogRepairs.Source source = attempt.brokerId() == RepairRound.OBJECT_STORE
                ? storeSource(attempt.mayMerge())
                : (from, end) -> new CopyRequest(id.topicId(), id.partition(), from, end)
                        .send(services.environment().leaders(), services.brokerId(), attempt.brokerId());
        return services.logs()
                .repairs()
                .repair(id, source, attempt.mayMerge())
                .handle((outcome, failure) -> {
                    if (outcome != null) {
                        services.events().repaired(id, outcome.replaced(), attempt.source());
                        round.answered(attempt, outcome);
                    } else {
                        LOG.atLevel(state == RepairState.REPAIRING ? Level.INFO : Level.DEBUG)
                                .log(
                                        "{}: cannot repair from {} now: {}",
                                        id.topicPartition(),
                                        attempt.source(),
                                        String.valueOf(failure));
                        round.failed(attempt);
                    }
                    return round;
                })
                .thenCompose(this::ask);
    }

    private LogRepairs.Source storeSource(boolean merges) {
        RemoteCopies remote = services.remote().orElseThrow();
        PartitionLog log = partition.logIfOpen();
        return merges
                ? remote.sourceForMerge(id, log == null ? 0 : log.compactedTo())
                : remote.source(id, isCompacted());
    }

    private boolean isCompacted() {
        PartitionLog log = partition.logIfOpen();
        return log == null || log.config().cleanup().compacts() || log.compactedTo() > 0;
    }

    private CompletableFuture<Void> end(RepairRound round) {
        if (!isDamaged()) {
            enter(RepairState.REPAIRING);
            return services.logs().repairs().finish(id).thenRun(() -> report(isDamaged()));
        }
        if (round.state() != state) {
            enter(round.state());
            boolean isDeleted = services.logs().opened(id).isEmpty();
            LOG.atLevel(isDeleted ? Level.DEBUG : Level.WARN)
                    .log("{}: damaged records cannot be repaired: {}", id.topicPartition(), obstacle(round));
        }
        return CompletableFuture.completedFuture(null);
    }

    private void enter(RepairState next) {
        state = next;
        partition.repairState(next);
    }

    private String obstacle(RepairRound round) {
        return switch (round.state()) {
            case NO_INTACT_COPY ->
                "no replica has an intact copy. 'millrace topic give-up " + id.topic() + "' shows the offsets";
            case WAITING_FOR_REPLICA, REPAIRING ->
                round.undecided().isEmpty()
                        ? "the object store may have them in a segment or a restore point, but they could not be copied. See the log of broker "
                                + services.brokerId()
                        : "the brokers " + round.undecided()
                                + " may have an intact copy, but it could not be copied. Start them, or see the log of broker "
                                + services.brokerId();
        };
    }

    /** Runs a last round, and gives up the damage within these offsets that remains. */
    CompletableFuture<LogRepairs.Loss> giveUp(LogRepairs.Offsets offsets, LossConsent consent) {
        return giveUp(offsets, consent, LAST_ROUNDS_MAX);
    }

    /** A check during a round can find more damage, for which the earlier sources were not asked. So the round must have changed nothing. */
    private CompletableFuture<LogRepairs.Loss> giveUp(LogRepairs.Offsets offsets, LossConsent consent, int rounds) {
        List<LogRepairs.Offsets> asked = damageWithin(offsets);
        return runRound().thenCompose(round -> {
            if (!isDamaged()) {
                return CompletableFuture.completedFuture(LogRepairs.Loss.NONE);
            }
            if (round.hasRepaired() || !asked.equals(damageWithin(offsets))) {
                if (rounds == 1) {
                    throw refusal("its damage is still changing. Try again later");
                }
                return giveUp(offsets, consent, rounds - 1);
            }
            if (!consent.force() && round.state() != RepairState.NO_INTACT_COPY) {
                throw refusal(obstacle(round)
                        + ". If these copies are gone for good, --force gives up the offsets nevertheless");
            }
            return giveUpEach(asked, consent.abortTransactions())
                    .thenCompose(givenUp -> end(round).thenApply(_ -> givenUp));
        });
    }

    private PolicyViolationException refusal(String reason) {
        return new PolicyViolationException("Nothing of " + id.topicPartition() + " was given up: " + reason + '.');
    }

    private List<LogRepairs.Offsets> damageWithin(LogRepairs.Offsets offsets) {
        return Stream.ofNullable(partition.logIfOpen())
                .flatMap(log -> log.damage().stream())
                .filter(range -> range.firstOffset() >= offsets.first() && range.lastOffset() <= offsets.last())
                .map(range -> new LogRepairs.Offsets(range.firstOffset(), range.lastOffset()))
                .toList();
    }

    /** The log skips a range that its own last check finds to be larger. */
    private CompletableFuture<LogRepairs.Loss> giveUpEach(List<LogRepairs.Offsets> ranges, boolean mayAbort) {
        CompletableFuture<LogRepairs.Loss> done = CompletableFuture.completedFuture(LogRepairs.Loss.NONE);
        for (LogRepairs.Offsets range : ranges) {
            done = done.thenCompose(earlier -> services.logs()
                    .repairs()
                    .giveUp(id, range.first(), range.last(), mayAbort)
                    .thenApply(loss -> {
                        services.events().gaveUp(id, loss);
                        return earlier.plus(loss);
                    }));
        }
        return done;
    }

    /** Tells the controller, without waiting for it. The next round repeats a report that has failed. */
    void report(boolean damaged) {
        MetadataLog metadata = services.environment().metadata();
        BrokerRegistration self = metadata.image().brokers().get(services.brokerId());
        boolean matters = !damaged || image().replicas().size() > 1;
        if (self == null
                || !matters
                || image().isDamaged(self.id()) == damaged
                || !reporting.compareAndSet(false, true)) {
            return;
        }
        var _ = metadata.submit(new MetadataCommand.ReportDamage(
                        self.id(), self.epoch(), id.topicId(), id.partition(), damaged))
                .whenComplete((_, failure) -> {
                    reporting.set(false);
                    if (failure != null) {
                        LOG.debug("{}: cannot report to the controller; retrying", id.topicPartition(), failure);
                    }
                });
    }
}
