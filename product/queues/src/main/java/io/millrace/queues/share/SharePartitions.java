package io.millrace.queues.share;

import io.millrace.api.queues.ShareWaits;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.protocol.state.HeapSizes;
import io.millrace.protocol.state.StateBudget;
import io.millrace.queues.delivery.ShareDeliveries;
import io.millrace.replication.partition.Partition;
import io.millrace.system.SequentialTasks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/** The partitions that share groups read from this broker. Safe for any thread. */
public final class SharePartitions {
    /** A partition with some locked batches. */
    private static final int PARTITION_BYTES = 3_000;

    private final ShareEnvironment environment;
    private final StateBudget budget;
    /** Runs one report of stored state at a time, because its copy is outside the budget. */
    private final Executor reports;

    private final Map<SharePartitionKey, SharePartition> partitions = new ConcurrentHashMap<>();

    /** The highest redrive epoch of all writes that have failed, and may still arrive. It outlasts their partitions. */
    private final AtomicLong failedRedriveEpoch = new AtomicLong();

    /** @param budget counts the partitions. {@link ShareSessions} asks it for room */
    public SharePartitions(ShareEnvironment environment, StateBudget budget) {
        this.budget = budget;
        SequentialTasks sequence = new SequentialTasks();
        this.reports = task -> sequence.run(environment.blocking(), task);
        this.environment = environment;
    }

    public ShareGroupSettings settings(String groupId) {
        return environment.settings(groupId);
    }

    public ShareEnvironment environment() {
        return environment;
    }

    public DeadLetterCounts deadLetterCounts() {
        return environment.deadLetterCounts();
    }

    /** Returns the partition for a fetch. If it is new, its state is loaded in the background. */
    public SharePartition open(SharePartitionKey key, Partition partition) {
        SharePartition known = partitions.get(key);
        if (known != null && known.isCurrent(partition)) {
            return known;
        }
        SharePartition created =
                new SharePartition(key, partition, environment, new WaitingMemory(budget), failedRedriveEpoch);
        SharePartition current = partitions.compute(key, (_, other) -> {
            budget.add(other == null ? heapBytes(key) : 0);
            return other != null && other.isCurrent(partition) ? other : created;
        });
        if (current == created) {
            if (known != null) {
                known.close();
            }
            created.load();
        }
        return current;
    }

    /** Returns the partition for an acknowledgement; null if no member has records of it. */
    public @Nullable SharePartition find(SharePartitionKey key) {
        return partitions.get(key);
    }

    /** Counts the records that members have now. Does not block the caller. */
    public CompletableFuture<Long> lockedCount(SharePartitionKey key) {
        SharePartition partition = partitions.get(key);
        return partition == null || partition.isStale()
                ? CompletableFuture.completedFuture(0L)
                : CompletableFuture.supplyAsync(() -> partition.counts().locked(), environment.blocking());
    }

    /** Describes the records that wait for a time or a key; empty if the group has no such policy, or no state. Does not block the caller. */
    public CompletableFuture<Optional<ShareWaits>> waits(SharePartitionKey key, Partition partition) {
        if (!settings(key.groupId()).limits().waits().isEnabled()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return CompletableFuture.supplyAsync(
                        () -> Optional.ofNullable(partitions.get(key))
                                .filter(open -> open.isCurrent(partition))
                                .flatMap(SharePartition::waits),
                        environment.blocking())
                .thenCompose(waits ->
                        waits.isPresent() ? CompletableFuture.completedFuture(waits) : storedWaits(key, partition));
    }

    /** Without members, the report works on a copy of the stored state. */
    private CompletableFuture<Optional<ShareWaits>> storedWaits(SharePartitionKey key, Partition partition) {
        return environment
                .states()
                .submit(new ShareStateRequest.Read(key, partition.leaderEpoch()))
                .thenApplyAsync(
                        result -> {
                            ShareState state = result.state();
                            if (result.error() != Errors.NONE || state.startOffset() == ShareState.NO_OFFSET) {
                                return Optional.empty();
                            }
                            ShareGroupSettings settings = settings(key.groupId());
                            var copy = new ShareDeliveries(
                                    state.startOffset(),
                                    state.batches(),
                                    settings.limits(),
                                    environment.clock().get());
                            return Optional.of(new ShareReader(partition, environment, () -> {})
                                    .waits(copy, settings.isolation()));
                        },
                        reports);
    }

    /** A topic as one share group reads it. */
    public record GroupTopic(String group, String topic) {}

    /** Counts unfinished records by group and topic, for groups with members. May wait for a disk. */
    public Map<GroupTopic, ShareRecordCounts> counts() {
        PMap<Uuid, String> topics = environment.image().get().topicNames();
        Map<GroupTopic, ShareRecordCounts> counts = new HashMap<>();
        partitions.forEach((key, partition) -> {
            String topic = topics.get(key.topicId());
            if (topic != null && !partition.isStale()) {
                counts.merge(new GroupTopic(key.groupId(), topic), partition.counts(), ShareRecordCounts::plus);
            }
        });
        return counts;
    }

    boolean hasLocks(String groupId) {
        return of(groupId).stream().anyMatch(partition -> partition.counts().locked() > 0);
    }

    /** Releases all records of a member. Completes when that is stored. */
    CompletableFuture<Void> release(String groupId, String memberId) {
        return CompletableFuture.allOf(of(groupId).stream()
                .map(partition -> partition.release(memberId))
                .toArray(CompletableFuture[]::new));
    }

    /** Forgets a group that nobody reads any more. The next fetch loads its state again. */
    void close(String groupId) {
        partitions.forEach((key, partition) -> {
            if (key.groupId().equals(groupId)) {
                partition.closeWhenWritten(() -> remove(key, partition));
            }
        });
    }

    /** Forgets partitions that this broker does not lead any more. */
    void closeStale() {
        partitions.forEach((key, partition) -> {
            if (partition.isStale() && remove(key, partition)) {
                partition.close();
            }
        });
    }

    private boolean remove(SharePartitionKey key, SharePartition partition) {
        boolean removed = partitions.remove(key, partition);
        budget.add(removed ? -heapBytes(key) : 0);
        return removed;
    }

    /** The heap that opening a partition adds. */
    long bytesToOpen(SharePartitionKey key) {
        return partitions.containsKey(key) ? 0 : heapBytes(key);
    }

    private static long heapBytes(SharePartitionKey key) {
        return PARTITION_BYTES + HeapSizes.of(key.groupId());
    }

    private List<SharePartition> of(String groupId) {
        return partitions.entrySet().stream()
                .filter(entry -> entry.getKey().groupId().equals(groupId))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Why dead letters wait for an administrator in the partitions of this broker, by group. */
    public Map<String, String> deadLetterRefusals() {
        Map<String, String> refusals = new HashMap<>();
        partitions.forEach((key, partition) -> {
            String refusal = partition.deadLetterRefusal();
            if (!refusal.isEmpty() && !partition.isStale()) {
                refusals.put(key.groupId(), refusal);
            }
        });
        return refusals;
    }
}
