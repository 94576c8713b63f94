package io.millrace.queues.retention;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.broker.api.Futures;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.protocol.ErrorMapping;
import io.millrace.protocol.OperationTransport;
import io.millrace.protocol.operation.OperationType;
import io.millrace.queues.redrive.FindGivenUpJobsOperation;
import io.millrace.queues.state.FirstUnfinishedJob;
import io.millrace.storage.LogStore.RetentionHold;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps {@code retention.ms} from deleting the jobs that a queue has not finished. A job that was given up is as old as its dead letter,
 * so a redrive finds it. Every replica applies retention itself, so every broker asks the share coordinators, and then the leaders of the
 * dead-letter topics. A job is unfinished until its letter is written, so in this order no job is missed. Safe for any thread.
 */
public final class UnfinishedJobs implements RetentionHold {
    private static final Logger LOG = LoggerFactory.getLogger(UnfinishedJobs.class);

    private static final long TIMEOUT_MS = 15_000;
    private static final long EVERYTHING = 0;

    private final Supplier<ClusterImage> image;
    private final ToLongFunction<String> expiredBeforeMs;
    private final Executor blocking;

    /** The last answer of each shard of the share coordinator. */
    private final Map<Integer, List<FirstUnfinishedJob>> shards = new ConcurrentHashMap<>();

    private volatile @Nullable IntFunction<OperationTransport> brokers;

    /** Guarded by this object, as is the next field. */
    private boolean isAsking;

    /** Shared by all calls that arrive during a lookup, whose answers may be too old for them. */
    private @Nullable CompletableFuture<Lookup> next;

    /** The unfinished jobs of one group in one topic. */
    private record Reader(String group, String topicId, boolean isQueue) {}

    /**
     * @param isComplete false if a shard has never answered, so that any topic may have jobs
     * @param byTopic the first unfinished jobs by topic id, reader and partition
     * @param givenUp the first jobs with a recent letter by partition, read when they are first needed
     */
    private record Lookup(
            boolean isComplete,
            Map<String, Map<Reader, Map<Integer, Long>>> byTopic,
            Map<Reader, CompletableFuture<IntToLongFunction>> givenUp) {}

    /** @param expiredBeforeMs returns the time before which the records of a topic are past its {@code retention.ms} */
    public UnfinishedJobs(Supplier<ClusterImage> image, ToLongFunction<String> expiredBeforeMs, Executor blocking) {
        this.image = image;
        this.expiredBeforeMs = expiredBeforeMs;
        this.blocking = blocking;
    }

    /** Until this call, the topics of all queues are unknown. */
    public void askWith(IntFunction<OperationTransport> byBrokerId) {
        brokers = byBrokerId;
    }

    /** Returns the hold of only some groups, which it selects by group and topic. */
    public RetentionHold only(BiPredicate<String, String> mayHold) {
        return partition -> heldFrom(partition, mayHold);
    }

    @Override
    public CompletableFuture<Long> heldFrom(TopicIdPartition partition) {
        return heldFrom(partition, (_, _) -> true);
    }

    private CompletableFuture<Long> heldFrom(TopicIdPartition partition, BiPredicate<String, String> mayHold) {
        if (!image.get().topics().containsKey(Topic.SHARE_GROUP_STATE_TOPIC_NAME)) {
            return completedFuture(NOTHING);
        }
        return nextLookup().thenCompose(lookup -> {
            if (!lookup.isComplete()) {
                return completedFuture(EVERYTHING);
            }
            CompletableFuture<Long> first = completedFuture(NOTHING);
            for (var each : lookup.byTopic()
                    .getOrDefault(partition.topicId().toString(), Map.of())
                    .entrySet()) {
                if (mayHold.test(each.getKey().group(), partition.topic())) {
                    first = first.thenCombine(heldBy(each.getKey(), each.getValue(), partition, lookup), Math::min);
                }
            }
            return first;
        });
    }

    private CompletableFuture<Long> heldBy(
            Reader reader, Map<Integer, Long> unfinished, TopicIdPartition partition, Lookup lookup) {
        // A queue has not finished any job of a partition in which it has no state yet.
        long first = unfinished.getOrDefault(partition.partition(), reader.isQueue() ? EVERYTHING : NOTHING);
        if (first == EVERYTHING || !reader.isQueue()) {
            return completedFuture(first);
        }
        return lookup.givenUp()
                .computeIfAbsent(reader, _ -> findGivenUp(reader.group(), partition.topicId()))
                .thenApply(givenUp -> Math.min(first, givenUp.applyAsLong(partition.partition())));
    }

    private CompletableFuture<IntToLongFunction> findGivenUp(String group, Uuid topicId) {
        ClusterImage present = image.get();
        TopicImage jobs = present.topic(topicId).orElse(null);
        TopicImage letters = present.topics()
                .get(present.configs(new ConfigResource(ConfigResource.Type.GROUP, group))
                        .getOrDefault(GroupConfigs.DEAD_LETTER_TOPIC, ""));
        if (jobs == null || letters == null) {
            return completedFuture(_ -> NOTHING);
        }
        long sinceMs = Math.max(0, expiredBeforeMs.applyAsLong(jobs.name()));
        Map<Integer, Long> firstJobs = new ConcurrentHashMap<>();
        var answers = IntStream.range(0, letters.partitions().size())
                .mapToObj(index -> ask(
                                letters.partitions().get(index).leader(),
                                FindGivenUpJobsOperation.TYPE,
                                new FindGivenUpJobsOperation.Request(
                                        group, jobs.name(), new TopicPartition(letters.name(), index), sinceMs))
                        .thenAccept(answer -> answer.ifPresent(found -> found.firstJobs()
                                .forEach((partition, offset) -> firstJobs.merge(partition, offset, Math::min)))))
                .toList();
        return Futures.allOf(answers)
                .handleAsync(
                        (_, failure) -> {
                            if (failure != null) {
                                LOG.info(
                                        "Retention of {} waits until the dead letters of group {} are read: {}",
                                        jobs.name(),
                                        group,
                                        ErrorMapping.cause(failure).toString());
                                return _ -> EVERYTHING;
                            }
                            return partition -> firstJobs.getOrDefault(partition, NOTHING);
                        },
                        blocking);
    }

    private synchronized CompletableFuture<Lookup> nextLookup() {
        CompletableFuture<Lookup> lookup = Objects.requireNonNullElseGet(next, CompletableFuture::new);
        next = lookup;
        if (!isAsking) {
            askNext();
        }
        return lookup;
    }

    private synchronized void askNext() {
        CompletableFuture<Lookup> waiting = next;
        next = null;
        isAsking = waiting != null;
        if (waiting != null) {
            List<PartitionImage> all = image.get()
                    .topic(Topic.SHARE_GROUP_STATE_TOPIC_NAME)
                    .<List<PartitionImage>>map(TopicImage::partitions)
                    .orElse(List.of());
            var byLeader = IntStream.range(0, all.size())
                    .boxed()
                    .collect(Collectors.groupingBy(shard -> all.get(shard).leader()));
            var _ = Futures.allOf(byLeader.entrySet().stream()
                            .map(each -> askShards(each.getKey(), each.getValue()))
                            .toList())
                    .thenRunAsync(
                            () -> {
                                Lookup lookup = lookup(all.size());
                                askNext();
                                waiting.complete(lookup);
                            },
                            blocking);
        }
    }

    private CompletableFuture<Void> askShards(int leader, List<Integer> led) {
        return ask(leader, ListUnfinishedJobsOperation.TYPE, new ListUnfinishedJobsOperation.Request(led))
                .thenAccept(answer -> answer.ifPresentOrElse(
                        found -> shards.putAll(found.byShard()),
                        () -> led.forEach(shard -> shards.putIfAbsent(shard, List.of()))))
                .exceptionally(failure -> {
                    LOG.info(
                            "Cannot read the unfinished jobs in the partitions {} of {}: {}",
                            led,
                            Topic.SHARE_GROUP_STATE_TOPIC_NAME,
                            ErrorMapping.cause(failure).toString());
                    return null;
                });
    }

    /** Completes with empty for a broker of version 1.2, whose own retention spares no jobs either. */
    private <Q, R> CompletableFuture<Optional<R>> ask(int leader, OperationType<Q, R> type, Q request) {
        IntFunction<OperationTransport> transports = brokers;
        return transports == null || leader == PartitionImage.NO_LEADER
                ? CompletableFuture.failedFuture(Errors.LEADER_NOT_AVAILABLE.exception())
                : transports.apply(leader).find(type, request).orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private Lookup lookup(int shardCount) {
        Map<String, Map<Reader, Map<Integer, Long>>> byTopic = new HashMap<>();
        boolean isComplete = shards.size() >= shardCount;
        shards.values().stream()
                .flatMap(List::stream)
                .forEach(job -> byTopic.computeIfAbsent(job.topicId(), _ -> new HashMap<>())
                        .computeIfAbsent(new Reader(job.group(), job.topicId(), job.isQueue()), _ -> new HashMap<>())
                        .put(job.partition(), job.offset()));
        return new Lookup(isComplete, byTopic, new ConcurrentHashMap<>());
    }
}
