package io.millrace.protocol.records;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.RecordMemory.Lease;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Consecutive stored batches that match their checksums, but whose records Kafka's Java consumer cannot read. That is no damage: all replicas
 * have the producer's bytes, and other clients may be able to read them. The component names are JSON fields.
 *
 * @param reason why the first batch cannot be read
 */
public record UnreadableOffsets(String topic, int partition, long firstOffset, long lastOffset, String reason) {
    public static UnreadableOffsets of(TopicPartition partition, long firstOffset, long lastOffset, String reason) {
        return new UnreadableOffsets(partition.topic(), partition.partition(), firstOffset, lastOffset, reason);
    }

    /** Returns the offsets of a batch if it has a {@link #problem}. */
    public static Optional<UnreadableOffsets> ofBatch(TopicPartition partition, ByteBuffer batch) {
        long firstOffset = RecordBatchFormat.baseOffset(batch, batch.position());
        long lastOffset = RecordBatchFormat.lastOffset(batch, batch.position());
        return problem(batch).map(reason -> of(partition, firstOffset, lastOffset, reason));
    }

    /** Reads all records of the batch between position and limit, and returns why that has failed. May wait for memory. */
    public static Optional<String> problem(ByteBuffer batch) {
        try (Lease _ = RecordMemory.SHARED.reserve(BatchMemory.toStream(batch));
                RecordStream records = RecordStream.of(batch)) {
            records.skipAll();
            return Optional.empty();
        } catch (KafkaException unreadable) {
            return Optional.of(String.valueOf(unreadable.getMessage()));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read a batch from memory", e);
        }
    }

    /** Returns one range for both, if the other one starts directly behind this one. */
    public Optional<UnreadableOffsets> joinedWith(UnreadableOffsets next) {
        return next.topic.equals(topic) && next.partition == partition && next.firstOffset == lastOffset + 1
                ? Optional.of(new UnreadableOffsets(topic, partition, firstOffset, next.lastOffset, reason))
                : Optional.empty();
    }

    public String finding() {
        return "The records of " + topic + '-' + partition + " at offsets " + firstOffset + " to " + lastOffset
                + " are stored as their producer sent them, but Java consumers cannot read them. " + reason + '.';
    }

    public String action() {
        long next = lastOffset + 1;
        return "Read on with 'millrace consume " + topic + " --partition " + partition + " --from " + next
                + "'. To move a group that stands there, write the line " + topic + ',' + partition + ',' + next
                + " to a file, and run 'millrace group reset GROUP --from-file FILE'.";
    }
}
