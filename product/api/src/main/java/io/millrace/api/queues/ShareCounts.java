package io.millrace.api.queues;

import io.millrace.protocol.operation.OperationType;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Counts of the records from the start offsets of a share group on. Only the leader of a partition knows its locks.
 *
 * @param missingBrokers those that did not answer
 */
public record ShareCounts(List<Row> rows, List<Integer> missingBrokers) {
    public static final OperationType<Request, ShareCounts> TYPE =
            OperationType.json("CountShareRecords", Request.class, ShareCounts.class);

    public record Request(String group, List<TopicPartition> partitions) {}

    /** @param waits empty unless the group has a back-off, a delay or key order */
    public record Row(TopicPartition partition, Counts counts, Optional<ShareWaits> waits) {}

    /**
     * @param locked a member is processing them
     * @param delivered accepted or given up, while an earlier record is not
     * @param waiting no member has them
     * @param givenUp those of the waiting ones that no member will get, because they only wait for their dead letter
     */
    public record Counts(long locked, long delivered, long waiting, long givenUp) {}

    /** The partitions in which records wait for a time or a key. */
    public Map<TopicPartition, ShareWaits> waitsByPartition() {
        Map<TopicPartition, ShareWaits> all =
                new TreeMap<>(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition));
        rows.forEach(row ->
                row.waits().filter(waits -> waits.total() > 0).ifPresent(waits -> all.put(row.partition(), waits)));
        return all;
    }

    public Map<TopicPartition, Counts> byPartition() {
        return rows.stream().collect(Collectors.toMap(Row::partition, Row::counts, (one, _) -> one));
    }
}
