package io.millrace.sql.continuous;

import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Writes rows and offsets in transactions. After any failure it is replaced, because the outcome of its last commit may be unknown. */
final class TransactionalOutput implements RowSink, AutoCloseable {
    private final Producer<byte[], byte[]> producer;
    private final String topic;
    private final RetentionWarning retention;
    private final AtomicReference<@Nullable Exception> sendFailure = new AtomicReference<>();
    private int partitions;
    private long beginMs;
    private boolean inTransaction;

    TransactionalOutput(Producer<byte[], byte[]> producer, String topic, RetentionWarning retention) {
        this.producer = producer;
        this.topic = topic;
        this.retention = retention;
    }

    /** Fences the previous producer with this id, and waits until its transaction has ended. */
    void open() {
        producer.initTransactions();
    }

    @Override
    public void send(
            int source, long timestampMs, byte @Nullable [] key, byte @Nullable [] value, Iterable<Header> headers) {
        begin();
        requireNoSendFailure();
        if (timestampMs >= 0) {
            retention.check(beginMs - timestampMs);
        }
        Integer partition = key == null ? source % partitions : null;
        var _ = producer.send(
                new ProducerRecord<>(topic, partition, timestampMs < 0 ? null : timestampMs, key, value, headers),
                (_, failure) -> {
                    if (failure != null) {
                        sendFailure.compareAndSet(null, failure);
                    }
                });
    }

    /** The group's coordinator rejects the offsets of a member that has lost its partitions. */
    void commit(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata member) {
        begin();
        producer.flush();
        requireNoSendFailure();
        producer.sendOffsetsToTransaction(offsets, member);
        producer.commitTransaction();
        inTransaction = false;
    }

    private void begin() {
        if (!inTransaction) {
            partitions = producer.partitionsFor(topic).size();
            producer.beginTransaction();
            beginMs = System.currentTimeMillis();
            inTransaction = true;
        }
    }

    private void requireNoSendFailure() {
        Exception failure = sendFailure.get();
        if (failure != null) {
            throw new KafkaException("Cannot write to '" + topic + "'", failure);
        }
    }

    /** The producer aborts an open transaction if it can. */
    @Override
    public void close() {
        producer.close(ContinuousClients.CLOSE_TIMEOUT);
    }
}
