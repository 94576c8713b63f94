package io.millrace.cli.record;

import com.google.common.collect.RangeSet;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The end of a reader in each partition.
 *
 * @param offsets exclusive
 * @param undecided the offsets of transactions that were open when the ends were fixed. The reader skips them, also if they commit later
 */
public record ReadEnds(Map<TopicPartition, Long> offsets, Map<TopicPartition, RangeSet<Long>> undecided) {
    public ReadEnds(Map<TopicPartition, Long> offsets) {
        this(offsets, Map.of());
    }

    public boolean skips(ConsumerRecord<?, ?> next) {
        RangeSet<Long> skipped =
                undecided.isEmpty() ? null : undecided.get(new TopicPartition(next.topic(), next.partition()));
        return skipped != null && skipped.contains(next.offset());
    }
}
