package io.millrace.cli.record;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.Streams;
import com.google.common.collect.TreeRangeSet;
import io.millrace.api.restore.FindReadEndsCall;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.ClusterAdmin;
import io.millrace.client.OffsetReader;
import io.millrace.client.RequestRetries;
import io.millrace.client.TransactionalProducers;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.PartitionRange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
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
    static ReadEnds take(Collection<TopicPartition> partitions, TimeSearch search) {
        try (var logs = new ClusterLogs(search.consumerConfig())) {
            // A transaction that is open at a later cut has no record before these offsets.
            Map<TopicPartition, Long> stable = new OffsetReader(logs.admin())
                    .withRetries()
                    .list(partitions, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
            // A transaction with a record before those offsets has ended, so it has no record after these.
            Map<TopicPartition, Long> latest = logs.offsets(partitions, OffsetSpec.latest());
            if (stable.equals(latest) || !hasTransactions(logs, partitions)) {
                return new ReadEnds(stable);
            }
            Map<TopicPartition, Long> ends =
                    partitions.size() == 1 ? latest : awaitCut(logs, latest, Duration.ofMillis(search.timeoutMs()));
            Map<TopicPartition, RangeSet<Long>> undecided = new HashMap<>();
            ends.forEach((partition, end) -> undecided.put(
                    partition,
                    undecided(
                            logs,
                            new PartitionRange(partition, Objects.requireNonNull(stable.get(partition)), end, false))));
            return new ReadEnds(ends, undecided);
        }
    }

    private static boolean hasTransactions(ClusterLogs logs, Collection<TopicPartition> partitions) {
        try {
            return !TransactionalProducers.in(logs.admin(), partitions).isEmpty();
        } catch (UnsupportedVersionException _) {
            // Kafka before 2.8 cannot tell.
            return true;
        }
    }

    private static Map<TopicPartition, Long> awaitCut(
            ClusterLogs logs, Map<TopicPartition, Long> latest, Duration limit) {
        try {
            return RequestRetries.call(limit, () -> betweenCommits(logs, latest));
        } catch (TimeoutException e) {
            if (e.getCause() instanceof OperationNotAttemptedException refusal) {
                throw new CliException(
                        ExitCode.UNREACHABLE,
                        "The brokers found no moment between two commits, so the result could have a part of a transaction ("
                                + refusal.getMessage()
                                + "). Wait longer with --timeout SECONDS. To see the cluster's problems, run: millrace doctor",
                        e);
            }
            throw e;
        }
    }

    /**
     * The markers of a transaction reach its partitions one by one, and do not name it. So only the brokers can find a moment between two
     * commits. Apache Kafka has no such request, and each partition then keeps its own moment.
     */
    private static Map<TopicPartition, Long> betweenCommits(ClusterLogs logs, Map<TopicPartition, Long> latest) {
        Map<String, List<Integer>> numbers = latest.keySet().stream()
                .sorted(Comparator.comparingInt(TopicPartition::partition))
                .collect(Collectors.groupingBy(
                        TopicPartition::topic, Collectors.mapping(TopicPartition::partition, Collectors.toList())));
        try {
            Map<String, List<Long>> byTopic = ClusterAdmin.operations(logs.admin())
                    .find(FindReadEndsCall.TYPE, new FindReadEndsCall.Request(numbers))
                    .map(FindReadEndsCall.Response::ends)
                    .orElse(Map.of());
            Map<TopicPartition, Long> cut = new HashMap<>(latest);
            numbers.forEach((topic, partitions) -> Streams.forEachPair(
                    partitions.stream(),
                    byTopic.getOrDefault(topic, List.of()).stream(),
                    (partition, end) -> cut.put(new TopicPartition(topic, partition), end)));
            return cut;
        } catch (OperationNotAttemptedException e) {
            throw new TimeoutException(e);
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
