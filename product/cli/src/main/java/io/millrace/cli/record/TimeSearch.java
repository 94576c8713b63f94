package io.millrace.cli.record;

import io.millrace.cli.command.ClientOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Finds the first record with a given or later timestamp. ListOffsets also finds transaction markers, which have the time of their commit. So
 * its answer can be far too early if a transaction has written older records, and the search reads on from there.
 *
 * @param timeoutMs for a search that makes no progress
 */
public record TimeSearch(Map<String, Object> consumerConfig, long timeoutMs) {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);

    /** A search in all records, as that of ListOffsets. The end offsets may then lie within open transactions. */
    public static TimeSearch uncommitted(ClientOptions client) {
        return new TimeSearch(ConsumeCommand.consumerConfig(client, null), client.timeoutMs()).withUncommitted();
    }

    TimeSearch withUncommitted() {
        return withIsolation("read_uncommitted");
    }

    TimeSearch withCommitted() {
        return withIsolation("read_committed");
    }

    private TimeSearch withIsolation(String level) {
        Map<String, Object> config = new HashMap<>(consumerConfig);
        config.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, level);
        return new TimeSearch(config, timeoutMs);
    }

    boolean readsCommitted() {
        return "read_committed".equals(consumerConfig.get(ConsumerConfig.ISOLATION_LEVEL_CONFIG));
    }

    /** Returns the end of a partition without such a record. */
    public Map<TopicPartition, Long> find(
            long timestampMs, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
        Map<TopicPartition, Long> found = new HashMap<>(ends);
        Set<TopicPartition> open = new HashSet<>(starts.keySet());
        open.removeIf(partition -> offset(starts, partition) >= offset(ends, partition));
        if (open.isEmpty()) {
            return found;
        }
        try (var consumer = openConsumer()) {
            consumer.assign(open);
            open.forEach(partition -> consumer.seek(partition, offset(starts, partition)));
            long emptyPolls = 0;
            while (!open.isEmpty()) {
                var records = consumer.poll(POLL_TIMEOUT);
                records.nextOffsets().forEach((partition, next) -> {
                    Optional<Long> first = records.records(partition).stream()
                            .filter(entry -> entry.timestamp() >= timestampMs)
                            .map(ConsumerRecord::offset)
                            .findFirst();
                    first.ifPresent(offset -> found.merge(partition, offset, Math::min));
                    if (first.isPresent() || next.offset() >= offset(ends, partition)) {
                        open.remove(partition);
                        consumer.pause(List.of(partition));
                    }
                });
                emptyPolls = records.nextOffsets().isEmpty() ? emptyPolls + 1 : 0;
                if (emptyPolls * POLL_TIMEOUT.toMillis() > timeoutMs) {
                    throw new TimeoutException("the records of "
                            + open.iterator().next() + " have not arrived in " + timeoutMs / 1000 + " s");
                }
            }
        }
        return found;
    }

    KafkaConsumer<byte[], byte[]> openConsumer() {
        Map<String, Object> config = new HashMap<>(consumerConfig);
        config.remove(ConsumerConfig.GROUP_ID_CONFIG);
        config.remove(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG);
        config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        config.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, 10); // closing waits for the last fetch
        return new KafkaConsumer<>(config);
    }

    private static long offset(Map<TopicPartition, Long> offsets, TopicPartition partition) {
        return Objects.requireNonNull(offsets.get(partition));
    }
}
