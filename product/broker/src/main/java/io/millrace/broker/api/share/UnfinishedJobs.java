package io.millrace.broker.api.share;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Lists;
import io.millrace.broker.share.AssignmentCheck;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.protocol.BrokerRequests;
import io.millrace.storage.LogStore.RetentionHold;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds retention back at the first unfinished job of each queue, which is a share group with a dead-letter topic. Every replica applies
 * retention itself, so every broker asks the coordinators. Safe for any thread.
 */
public final class UnfinishedJobs implements RetentionHold {
    private static final Logger LOG = LoggerFactory.getLogger(UnfinishedJobs.class);

    private static final long TIMEOUT_MS = 15_000;
    private static final int GROUPS_PER_REQUEST = 100;

    private final Supplier<ClusterImage> image;
    private final Executor blocking;

    /** The last known start offsets of each queue, by topic and partition. */
    private final Map<String, Map<Uuid, Map<Integer, Long>>> starts = new ConcurrentHashMap<>();

    private volatile @Nullable BrokerRequests brokers;

    /** Guarded by this object, as are the next fields. */
    private Map<ConfigResource, ?> seenConfigs = Map.of();

    private Set<String> queues = Set.of();
    private boolean isAsking;

    /** Shared by all calls that arrive during a lookup, whose answers may be too old for them. */
    private @Nullable CompletableFuture<Holds> next;

    /** The start offsets of one queue in one topic, by partition. */
    private record Starts(String group, Map<Integer, Long> offsets) {}

    /** @param isComplete false if the topics of a queue are unknown */
    private record Holds(boolean isComplete, Map<Uuid, List<Starts>> byTopic) {
        /** A queue has not finished any job of a partition in which it has no offset yet. */
        long from(TopicIdPartition partition, BiPredicate<String, String> mayHold) {
            return isComplete
                    ? byTopic.getOrDefault(partition.topicId(), List.of()).stream()
                            .filter(queue -> mayHold.test(queue.group(), partition.topic()))
                            .mapToLong(queue -> queue.offsets().getOrDefault(partition.partition(), 0L))
                            .min()
                            .orElse(NOTHING)
                    : 0;
        }
    }

    public UnfinishedJobs(Supplier<ClusterImage> image, Executor blocking) {
        this.image = image;
        this.blocking = blocking;
    }

    /** Until this call, the topics of all queues are unknown. */
    public void askWith(BrokerRequests requests) {
        brokers = requests;
    }

    /** Returns the hold of only some queues, which it selects by group and topic. */
    public RetentionHold only(BiPredicate<String, String> mayHold) {
        return partition -> heldFrom(partition, mayHold);
    }

    @Override
    public CompletableFuture<Long> heldFrom(TopicIdPartition partition) {
        return heldFrom(partition, (_, _) -> true);
    }

    private synchronized CompletableFuture<Long> heldFrom(
            TopicIdPartition partition, BiPredicate<String, String> mayHold) {
        ClusterImage present = image.get();
        if (queues(present).isEmpty() || !present.topics().containsKey(Topic.GROUP_METADATA_TOPIC_NAME)) {
            return completedFuture(NOTHING);
        }
        if (next == null) {
            next = new CompletableFuture<>();
        }
        CompletableFuture<Long> held = next.thenApply(holds -> holds.from(partition, mayHold));
        if (!isAsking) {
            askNext();
        }
        return held;
    }

    private synchronized void askNext() {
        CompletableFuture<Holds> waiting = next;
        next = null;
        isAsking = waiting != null;
        if (waiting != null) {
            ClusterImage present = image.get();
            var _ = ask(present, queues(present))
                    .thenAcceptAsync(
                            holds -> {
                                askNext();
                                waiting.complete(holds);
                            },
                            blocking);
        }
    }

    private Set<String> queues(ClusterImage present) {
        if (!present.configs().equals(seenConfigs)) {
            queues = queuesOf(present);
            starts.keySet().retainAll(queues);
        }
        seenConfigs = present.configs();
        return queues;
    }

    private static Set<String> queuesOf(ClusterImage image) {
        return image.configs().entrySet().stream()
                .filter(each -> each.getKey().type() == ConfigResource.Type.GROUP
                        && !each.getValue()
                                .getOrDefault(GroupConfigs.DEAD_LETTER_TOPIC, "")
                                .isEmpty())
                .map(each -> each.getKey().name())
                .collect(Collectors.toSet());
    }

    private CompletableFuture<Holds> ask(ClusterImage present, Set<String> groups) {
        List<CompletableFuture<?>> answers = new ArrayList<>();
        groups.stream()
                .collect(Collectors.groupingBy(group -> AssignmentCheck.coordinator(present, group)))
                .forEach((coordinator, own) -> {
                    CompletableFuture<?> chain = CompletableFuture.allOf();
                    for (List<String> piece : Lists.partition(own, GROUPS_PER_REQUEST)) {
                        chain = chain.thenCompose(_ -> ask(coordinator, piece));
                    }
                    answers.add(chain);
                });
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .handle((_, failure) -> {
                    if (failure != null) {
                        LOG.info("Cannot read the start offsets of all queues: {}", failure.toString());
                    }
                    return holds(groups);
                });
    }

    private CompletableFuture<Void> ask(int coordinator, List<String> groups) {
        BrokerRequests requests = brokers;
        if (requests == null || coordinator == PartitionImage.NO_LEADER) {
            return CompletableFuture.failedFuture(Errors.COORDINATOR_NOT_AVAILABLE.exception());
        }
        var request = new DescribeShareGroupOffsetsRequestData()
                .setGroups(groups.stream()
                        .map(group -> new DescribeShareGroupOffsetsRequestGroup()
                                .setGroupId(group)
                                .setTopics(null))
                        .toList());
        return requests.sendLatest(coordinator, request, new DescribeShareGroupOffsetsResponseData())
                .thenAccept(response -> response.groups().forEach(this::remember));
    }

    private void remember(DescribeShareGroupOffsetsResponseGroup group) {
        if (group.errorCode() == Errors.NONE.code()) {
            Map<Uuid, Map<Integer, Long>> byTopic = new HashMap<>();
            for (var topic : group.topics()) {
                Map<Integer, Long> offsets = byTopic.computeIfAbsent(topic.topicId(), _ -> new HashMap<>());
                topic.partitions().stream()
                        .filter(each -> each.errorCode() == Errors.NONE.code() && each.startOffset() >= 0)
                        .forEach(each -> offsets.put(each.partitionIndex(), each.startOffset()));
            }
            starts.put(group.groupId(), byTopic);
        }
    }

    private Holds holds(Set<String> groups) {
        return new Holds(
                starts.keySet().containsAll(groups),
                groups.stream()
                        .flatMap(group -> starts.getOrDefault(group, Map.of()).entrySet().stream()
                                .map(topic -> Map.entry(topic.getKey(), new Starts(group, topic.getValue()))))
                        .collect(Collectors.groupingBy(
                                Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toList()))));
    }
}
