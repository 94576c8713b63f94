package io.millrace.cli.record;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps the order of each partition, and merges the partitions by time. So the latest record of a key stays the latest, also if the key has
 * moved to an added partition. The console's record-order.js gives the same order in the browser.
 */
final class TimeMerge {
    /** Has no empty queue. */
    private final Map<TopicPartition, Queue<ConsumerRecord<byte[], byte[]>>> held = new HashMap<>();

    void add(TopicPartition partition, List<ConsumerRecord<byte[], byte[]>> records) {
        if (!records.isEmpty()) {
            held.computeIfAbsent(partition, _ -> new ArrayDeque<>()).addAll(records);
        }
    }

    boolean holds(TopicPartition partition) {
        return held.containsKey(partition);
    }

    void drop(Collection<TopicPartition> partitions) {
        partitions.forEach(held::remove);
    }

    /** Delivers records until the next one of an unfinished partition is unknown. */
    void drain(Set<TopicPartition> unfinished, BiConsumer<TopicPartition, ConsumerRecord<byte[], byte[]>> receiver) {
        if (!held.keySet().containsAll(unfinished)) {
            return;
        }
        Queue<TopicPartition> byTime = new PriorityQueue<>(Comparator.comparingLong(
                        (TopicPartition id) -> queue(id).element().timestamp())
                .thenComparingInt(TopicPartition::partition));
        byTime.addAll(held.keySet());
        while (!byTime.isEmpty()) {
            TopicPartition first = byTime.remove();
            receiver.accept(first, queue(first).remove());
            if (queue(first).isEmpty()) {
                held.remove(first);
                if (unfinished.contains(first)) {
                    return;
                }
            } else {
                byTime.add(first);
            }
        }
    }

    private Queue<ConsumerRecord<byte[], byte[]>> queue(TopicPartition partition) {
        return Objects.requireNonNull(held.get(partition));
    }
}
