package io.millrace.sql.continuous;

import java.util.Map;
import java.util.Objects;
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
    private final Pipeline pipeline;
    private final String topic;
    private final Notices notices;
    private final OutputRetention retention;
    private final Runnable prepareLetterTopic;
    private final AtomicReference<@Nullable KafkaException> sendFailure = new AtomicReference<>();
    private @Nullable DeadLetter lastLetter;
    private long letters;
    private int partitions;
    private long beginMs;
    private boolean inTransaction;
    private boolean hasLetterTopic;

    /** @param prepareLetterTopic runs before the first dead letter */
    TransactionalOutput(
            Producer<byte[], byte[]> producer,
            Pipeline pipeline,
            OutputRetention retention,
            Runnable prepareLetterTopic,
            Notices notices) {
        this.producer = producer;
        this.pipeline = pipeline;
        this.topic = pipeline.output();
        this.notices = notices;
        this.retention = retention;
        this.prepareLetterTopic = prepareLetterTopic;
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
        retention.require(timestampMs, beginMs);
        Integer partition = key == null ? source % partitions : null;
        send(new ProducerRecord<>(topic, partition, timestampMs < 0 ? null : timestampMs, key, value, headers));
    }

    void send(DeadLetter letter) {
        if (!hasLetterTopic) {
            prepareLetterTopic.run();
            hasLetterTopic = true;
        }
        begin();
        requireNoSendFailure();
        send(letter.toRecord(Objects.requireNonNull(pipeline.letterTopic()), pipeline.group()));
        lastLetter = letter;
        letters++;
    }

    private void send(ProducerRecord<byte[], byte[]> entry) {
        String target = entry.topic(); // the callback must not keep the record
        var _ = producer.send(entry, (_, failure) -> {
            if (failure != null && sendFailure.get() == null) {
                sendFailure.compareAndSet(null, new KafkaException("Cannot write to '" + target + "'", failure));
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
        if (lastLetter != null) {
            notices.deadLetters(Objects.requireNonNull(pipeline.letterTopic()), letters, lastLetter);
            lastLetter = null;
            letters = 0;
        }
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
        KafkaException failure = sendFailure.get();
        if (failure != null) {
            throw failure;
        }
    }

    /** The producer aborts an open transaction if it can. */
    @Override
    public void close() {
        producer.close(ContinuousClients.CLOSE_TIMEOUT);
    }
}
