package io.millrace.replication.repair;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.replication.follower.CopyRequest;
import io.millrace.replication.follower.ReplicationEnvironment;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.tiered.RemoteCopies;
import io.millrace.storage.LogCopy;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.LogStore;
import io.millrace.storage.PartitionLog;
import io.millrace.system.Backoff;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the damaged replicas of this broker, one at a time, and reads copies for the repairs of other brokers. Has no thread of its
 * own, and no timer while nothing is damaged. Safe for any thread; holds no lock while it calls others.
 */
public final class DamageRepairs implements MetadataLog.ImageListener {
    private static final Logger LOG = LoggerFactory.getLogger(DamageRepairs.class);
    private static final Backoff BACKOFF = new Backoff(100, 10_000);

    private final Partitions partitions;
    private final int brokerId;
    private final ReplicationEnvironment environment;
    private final Supplier<Optional<RemoteCopies>> remote;
    private final RepairEvents events;
    private volatile @Nullable LogStore logs;
    private final Map<TopicIdPartition, DamagedReplica> repairs = new ConcurrentHashMap<>();

    /** Completes when all queued rounds have ended. */
    private final AtomicReference<CompletableFuture<Void>> lastRound =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    private volatile boolean closed;

    /** Finds the partitions of this broker. */
    public interface Partitions {
        @Nullable
        Partition find(Uuid topicId, int index);
    }

    /** @param remote empty on a broker without an object store */
    public DamageRepairs(
            int brokerId,
            Partitions partitions,
            ReplicationEnvironment environment,
            Supplier<Optional<RemoteCopies>> remote) {
        this.remote = remote;
        this.partitions = partitions;
        this.brokerId = brokerId;
        this.environment = environment;
        this.events = new RepairEvents(brokerId);
    }

    /** Starts to repair what the log store finds. To be called when the partitions of this broker exist. */
    public void start(LogStore store) {
        logs = store;
        logs().checks().onChange(id -> schedule(0, () -> found(id)));

        environment.metadata().subscribe(this);
    }

    public RepairEvents events() {
        return events;
    }

    private LogStore logs() {
        return Objects.requireNonNull(logs, "repairs have not started");
    }

    private void found(TopicIdPartition id) {
        Partition partition = partitions.find(id.topicId(), id.partition());
        if (partition != null && logs().checks().damage().containsKey(id)) {
            repairOf(partition, false).report(true);
        }
        if (partition != null
                && logs().opened(id).filter(log -> log.lostEndOffset() >= 0).isPresent()) {
            var _ =
                    partition
                            .logAfterTruncation(); // a check has opened the log, and the partition acts when it gets it
        }
    }

    private DamagedReplica repairOf(Partition partition, boolean needsCheck) {
        DamagedReplica fresh = new DamagedReplica(
                partition,
                new DamagedReplica.Services(brokerId, logs(), environment, events, remote.get()),
                needsCheck);
        DamagedReplica repair = Objects.requireNonNull(repairs.merge(
                partition.id(), fresh, (present, _) -> present.partition().equals(partition) ? present : fresh));
        if (repair.equals(fresh)) {
            schedule(0, () -> run(fresh, BACKOFF.firstMs()));
        }
        return repair;
    }

    private void run(DamagedReplica repair, long pauseMs) {
        TopicIdPartition id = repair.partition().id();
        if (!repair.partition().equals(partitions.find(id.topicId(), id.partition()))
                || repair.partition().isOffline()) {
            repairs.remove(id, repair);
            return;
        }
        var _ = inTurn(repair::runRound).whenComplete((_, failure) -> {
            if (failure == null && repair.isDone()) {
                repairs.remove(id, repair);
                found(id); // damage that was found just now has met the repair that ends here
                return;
            }
            if (failure != null && !closed) {
                LOG.info("{}: the repair has failed and is repeated: {}", id.topicPartition(), failure.toString());
            }
            schedule(pauseMs, () -> run(repair, BACKOFF.nextMs(pauseMs)));
        });
    }

    private <T> CompletableFuture<T> inTurn(Supplier<CompletableFuture<T>> work) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        return lastRound
                .getAndSet(ended)
                .thenCompose(_ -> work.get())
                .whenComplete((_, _) -> schedule(0, () -> ended.complete(null)));
    }

    private void schedule(long delayMs, Runnable task) {
        if (!closed && !environment.schedule(delayMs, task)) {
            LOG.debug("The broker is shutting down: repairs end");
        }
    }

    /** Gives up the damage of this replica that lies within some offsets, if a last attempt does not repair it. */
    public CompletableFuture<LogRepairs.Loss> giveUp(
            Partition partition, LogRepairs.Offsets offsets, LossConsent consent) {
        Optional<LogRepairs.Offsets> awaited = partition.awaitedOffsets();
        PartitionLog log = partition.logIfOpen();
        if (awaited.isEmpty() || log == null) {
            return inTurn(() -> repairOf(partition, false).giveUp(offsets, consent));
        }
        if (!consent.force()) {
            throw new PolicyViolationException("Nothing of " + partition.id().topicPartition()
                    + " was given up: the brokers " + partition.awaitedBrokers()
                    + " may have the offsets. Start them. --force gives up the offsets nevertheless.");
        }
        // The log has to know the offsets that only a follower has shown. Otherwise it would assign them again.
        return log.raiseLostEnd(awaited.get().last() + 1)
                .thenCompose(_ -> partition.forceComparison())
                .thenCompose(_ -> giveUp(partition, offsets, consent));
    }

    /** Answers the request of another broker. */
    public CompletableFuture<LogCopy> copy(CopyRequest request) {
        Partition partition = partitions.find(request.topicId(), request.partition());
        if (partition == null) {
            return CompletableFuture.failedFuture(Errors.NOT_LEADER_OR_FOLLOWER.exception());
        }
        if (request.fromOffset() < 0 || request.endOffset() <= request.fromOffset()) {
            return CompletableFuture.failedFuture(
                    new InvalidRequestException("The request has no offsets: " + request));
        }
        return partition
                .logAfterTruncation()
                .thenCompose(_ -> logs().repairs().copy(partition.id(), request.fromOffset(), request.endOffset()));
    }

    /** Notices handovers, and continues the repairs of an earlier run, of which only the controller knows. */
    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        // A log can be found damaged before this broker is its replica again, or while its topic is deleted.
        logs().checks().damage().keySet().stream()
                .filter(id -> delta.topics().contains(id.topic()))
                .forEach(id -> schedule(0, () -> found(id)));
        for (String name : delta.topics()) {
            TopicImage topic = after.topics().get(name);
            if (topic != null) {
                Set<Integer> changed = delta.partitions().get(name);
                IntStream indexes = changed == null
                        ? IntStream.range(0, topic.partitions().size())
                        : changed.stream().mapToInt(Integer::intValue);
                indexes.filter(index -> topic.partitions().get(index).isDamaged(brokerId))
                        .forEach(index -> markedDamaged(before, topic, index));
            }
        }
    }

    private void markedDamaged(ClusterImage before, TopicImage topic, int index) {
        Partition partition = partitions.find(topic.id(), index);
        if (partition == null) {
            return;
        }
        var _ = repairOf(partition, true);
        PartitionImage now = topic.partitions().get(index);
        boolean hasLed = before.has(partition.id())
                && before.topic(topic.id())
                                .orElseThrow()
                                .partitions()
                                .get(index)
                                .leader()
                        == brokerId;
        if (hasLed && now.leader() != brokerId && now.inSync().contains(brokerId)) {
            events.handedOver(partition.id(), now.leader());
        }
    }

    public void close() {
        closed = true;
    }
}
