package io.millrace.cli.record;

import static io.millrace.client.AdminResponses.await;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.millrace.api.restore.TakeCutCall;
import io.millrace.client.Pieces;
import io.millrace.client.RequestRetries;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.PartitionRange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.OperationNotAttemptedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Fixes ends that divide no transaction. A transaction counts if its marker lies before the high watermarks of one moment. Offsets alone cannot
 * express that, because the records of overlapping transactions alternate. So the result also names the offsets to skip.
 */
final class TransactionCut {
    private TransactionCut() {}

    /** The ends can lie behind an open transaction, for which the caller has to wait. */
    static ReadEnds take(
            Consumer<?, ?> committed,
            Consumer<?, ?> uncommitted,
            Collection<TopicPartition> partitions,
            TimeSearch search) {
        Map<TopicPartition, Long> before = uncommitted.endOffsets(partitions);
        // A transaction that is open at a later cut has no record before these offsets.
        Map<TopicPartition, Long> stable = committed.endOffsets(partitions);
        Map<TopicPartition, Long> after = uncommitted.endOffsets(partitions);
        if (before.equals(stable) && stable.equals(after)) {
            return new ReadEnds(stable);
        }
        try (var logs = new ClusterLogs(search.consumerConfig())) {
            List<TopicPartition> transactional = withTransactions(logs, partitions);
            Map<TopicPartition, Long> cut = transactional.size() > 1
                    ? RequestRetries.call(Duration.ofMillis(search.timeoutMs()), () -> betweenCommits(logs, after))
                    : after;
            Map<TopicPartition, Long> ends = new HashMap<>(stable);
            Map<TopicPartition, RangeSet<Long>> undecided = new HashMap<>();
            for (TopicPartition partition : transactional) {
                long start = Objects.requireNonNull(stable.get(partition));
                long end = Objects.requireNonNull(cut.get(partition));
                ends.put(partition, end);
                undecided.put(partition, undecided(logs, new PartitionRange(partition, start, end, false)));
            }
            return new ReadEnds(ends, undecided);
        }
    }

    /** Only a marker gives a producer a coordinator epoch. */
    private static List<TopicPartition> withTransactions(ClusterLogs logs, Collection<TopicPartition> partitions) {
        try {
            return Pieces.of(partitions).stream()
                    .map(piece -> RequestRetries.call(
                            () -> await(logs.admin().describeProducers(piece).all())))
                    .flatMap(states -> states.entrySet().stream())
                    .filter(state -> state.getValue().activeProducers().stream()
                            .anyMatch(producer -> producer.coordinatorEpoch().isPresent()
                                    || producer.currentTransactionStartOffset().isPresent()))
                    .map(Map.Entry::getKey)
                    .toList();
        } catch (UnsupportedVersionException _) {
            // Kafka before 2.8 cannot tell.
            return List.copyOf(partitions);
        }
    }

    /** The markers of a transaction reach its partitions one by one, so the brokers hold back commits while they read the ends. */
    private static Map<TopicPartition, Long> betweenCommits(ClusterLogs logs, Map<TopicPartition, Long> earlier) {
        List<String> topics =
                earlier.keySet().stream().map(TopicPartition::topic).distinct().toList();
        List<String> ids = await(logs.admin().describeTopics(topics).allTopicNames()).values().stream()
                .map(topic -> String.valueOf(topic.topicId()))
                .toList();
        try {
            Map<String, List<Long>> byTopic = logs.admin()
                    .call(TakeCutCall.TYPE, new TakeCutCall.Request(ids))
                    .ends();
            Map<TopicPartition, Long> cut = new HashMap<>(earlier);
            cut.replaceAll((partition, end) -> {
                // The cut has no internal topics.
                List<Long> ends = byTopic.getOrDefault(partition.topic(), List.of());
                return partition.partition() < ends.size() ? ends.get(partition.partition()) : end;
            });
            return cut;
        } catch (ClusterAuthorizationException | UnsupportedVersionException _) {
            // A reader needs no permission on the cluster, and may read from Kafka. Its cut holds for each partition.
            return earlier;
        } catch (OperationNotAttemptedException e) {
            throw new TimeoutException("the brokers found no moment between two commits: " + e.getMessage(), e);
        }
    }

    /** Returns the offsets of the transactions that have no marker in the range. */
    private static RangeSet<Long> undecided(ClusterLogs logs, PartitionRange range) {
        Map<Long, RangeSet<Long>> byProducer = new HashMap<>();
        for (long next = range.start(); next < range.end(); ) {
            List<ByteBuffer> batches = logs.read(range.from(next));
            next = range.end();
            for (ByteBuffer bytes : batches) {
                RecordBatch batch = MemoryRecords.readableRecords(bytes).firstBatch();
                next = batch.nextOffset();
                if (batch.isControlBatch()) {
                    byProducer.remove(batch.producerId());
                } else if (batch.isTransactional()) {
                    byProducer
                            .computeIfAbsent(batch.producerId(), _ -> TreeRangeSet.create())
                            .add(Range.closedOpen(batch.baseOffset(), next));
                }
            }
        }
        RangeSet<Long> offsets = TreeRangeSet.create();
        byProducer.values().forEach(offsets::addAll);
        return offsets;
    }
}
