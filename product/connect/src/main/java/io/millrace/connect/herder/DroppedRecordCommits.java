package io.millrace.connect.herder;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Wraps a sink task, and adds the offsets of filtered and skipped records to those that it commits. A task that chooses its offsets never sees
 * such records, so those at the end of a partition would count as lag for ever. Kafka Connect calls it on the thread of the task.
 */
final class DroppedRecordCommits extends SinkTask {
    private final SinkTask task;

    /** The offset after the last record that the task has got, for each partition in which it has not yet confirmed that record. */
    private final Map<TopicPartition, Long> unconfirmed = new HashMap<>();

    DroppedRecordCommits(SinkTask task) {
        this.task = task;
    }

    @Override
    public void put(Collection<SinkRecord> records) {
        for (SinkRecord record : records) {
            unconfirmed.merge(
                    new TopicPartition(record.originalTopic(), record.originalKafkaPartition()),
                    record.originalKafkaOffset() + 1,
                    Math::max);
        }
        task.put(records);
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> preCommit(Map<TopicPartition, OffsetAndMetadata> consumed) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>(task.preCommit(new HashMap<>(consumed)));
        if (offsets.isEmpty() && !unconfirmed.isEmpty()) {
            // The task may commit by itself. Kafka Connect would overwrite that in all partitions, with older offsets.
            return offsets;
        }
        consumed.forEach((partition, end) -> {
            OffsetAndMetadata chosen = offsets.get(partition);
            if (chosen != null && chosen.offset() <= end.offset()) { // Kafka Connect ignores a higher one
                unconfirmed.computeIfPresent(partition, (_, needed) -> chosen.offset() >= needed ? null : needed);
            }
            if (!unconfirmed.containsKey(partition) && (chosen == null || chosen.offset() < end.offset())) {
                offsets.put(partition, chosen == null ? end : new OffsetAndMetadata(end.offset(), chosen.metadata()));
            }
        });
        return offsets;
    }

    @Override
    public void close(Collection<TopicPartition> partitions) {
        partitions.forEach(unconfirmed::remove);
        task.close(partitions);
    }

    @Override
    public void open(Collection<TopicPartition> partitions) {
        task.open(partitions);
    }

    @Override
    public void flush(Map<TopicPartition, OffsetAndMetadata> consumed) {
        task.flush(consumed);
    }

    @Override
    public void initialize(SinkTaskContext taskContext) {
        task.initialize(taskContext);
    }

    @Override
    public void start(Map<String, String> config) {
        task.start(config);
    }

    @Override
    public void stop() {
        task.stop();
    }

    @Override
    public String version() {
        return task.version();
    }
}
