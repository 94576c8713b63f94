package io.millrace.sql.continuous;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** Writes dead letters outside a transaction, for a destination that commits by itself. A failure before that commit repeats letters. */
public final class LetterProducer implements AutoCloseable {
    private final ContinuousClients clients;
    private final Pipeline pipeline;
    private final Notices notices;
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    private @Nullable Producer<byte[], byte[]> producer;
    private @Nullable DeadLetter last;
    private long unflushed;

    public LetterProducer(ContinuousClients clients, Pipeline pipeline, Notices notices) {
        this.clients = clients;
        this.pipeline = pipeline;
        this.notices = notices;
    }

    /** The first letter creates the topic. */
    public void send(DeadLetter letter) {
        if (producer == null) {
            OutputTopic.prepareLetters(clients, pipeline, false);
            producer = clients.producer(null);
        }
        requireNoFailure();
        var _ = producer.send(
                letter.toRecord(topic(), pipeline.group()), (_, cause) -> failure.compareAndSet(null, cause));
        last = letter;
        unflushed++;
    }

    /** Waits until the topic has all letters, and returns the number of those since the last call. */
    public long flush() {
        long count = unflushed;
        if (producer != null && last != null && count > 0) {
            producer.flush();
            requireNoFailure();
            notices.deadLetters(topic(), count, last);
            unflushed = 0;
        }
        notices.tellDue();
        return count;
    }

    private String topic() {
        return Objects.requireNonNull(pipeline.letterTopic());
    }

    private void requireNoFailure() {
        Exception cause = failure.get();
        if (cause != null) {
            throw new KafkaException("Cannot write to '" + topic() + "'", cause);
        }
    }

    @Override
    public void close() {
        notices.tellAll();
        if (producer != null) {
            producer.close(ContinuousClients.CLOSE_TIMEOUT);
        }
    }
}
