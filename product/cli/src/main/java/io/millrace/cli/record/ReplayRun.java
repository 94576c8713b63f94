package io.millrace.cli.record;

import com.google.common.collect.Maps;
import io.millrace.api.queues.DeadLetterOrigin;
import io.millrace.api.queues.SpringRetries;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.CommandErrors;
import io.millrace.cli.output.ProgressLine;
import io.millrace.formats.HeaderNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/** Sends copies of records to a topic. The command's thread sends, and the producer's thread counts. */
final class ReplayRun implements RecordDestination {
    private static final String DEAD_LETTER_HEADER = "__dlq.errors.topic";

    private final Producer<byte[], byte[]> producer;
    private final Placement placement;
    private final boolean keepsPartitions;
    private final String target;
    private final DroppedHeaders dropped;
    private final boolean dryRun;
    private final ProgressLine progress;
    private final AtomicLong sent = new AtomicLong();
    private final SendBacklog backlog = new SendBacklog(System::nanoTime);
    private final SendLedger ledger = new SendLedger();

    /** The first offset of each partition whose copy is not known to be written. A group must not pass it. */
    private final Map<TopicPartition, Long> firstMissing = new ConcurrentHashMap<>();

    private volatile boolean isStopped;

    /** The last step before a copy is sent. It throws a {@link CliException} if the copy must not be sent. */
    @FunctionalInterface
    interface Placement {
        ProducerRecord<byte[], byte[]> apply(ProducerRecord<byte[], byte[]> copy, int originalPartition);
    }

    ReplayRun(
            Producer<byte[], byte[]> producer,
            Placement placement,
            boolean keepsPartitions,
            String target,
            DroppedHeaders dropped,
            boolean dryRun,
            ProgressLine progress) {
        this.producer = producer;
        this.placement = placement;
        this.keepsPartitions = keepsPartitions;
        this.target = target;
        this.dropped = dropped;
        this.dryRun = dryRun;
        this.progress = progress;
    }

    /** The lock lets {@link #failure} wait for the outcome of a record that is being sent. */
    @Override
    public synchronized void accept(ConsumerRecord<byte[], byte[]> next) {
        var partition = new TopicPartition(next.topic(), next.partition());
        long offset = next.offset();
        if (isStopped || ledger.hasFailure()) {
            firstMissing.merge(partition, offset, Math::min);
            return;
        }
        SendLedger.Entry entry = ledger.begin(new SendLedger.Place(partition + "@", offset));
        try {
            send(copyOf(next), entry, partition);
        } catch (CliException | KafkaException | IllegalStateException e) {
            firstMissing.merge(partition, offset, Math::min);
            ledger.notWritten(
                    entry,
                    () -> notSent(
                            entry,
                            isStopped ? CliException.failed("The command was stopped.") : CommandErrors.explain(e)));
        }
    }

    private ProducerRecord<byte[], byte[]> copyOf(ConsumerRecord<byte[], byte[]> next) {
        if (next.key() == null && next.value() == null && next.headers().lastHeader(DEAD_LETTER_HEADER) != null) {
            throw CliException.failed(
                    "It only refers to the failed record. Give it back to its share group with 'millrace queue redrive GROUP'.");
        }
        Header[] original = next.headers().toArray();
        dropped.see(original);
        Header[] headers = dropped.remaining(SpringRetries.headersOfCopy(original, target));
        HeaderNames.copyProblem(headers).ifPresent(reason -> {
            throw CliException.failed(reason);
        });
        var copy = new ProducerRecord<>(
                target, keepsPartitions ? next.partition() : null, next.key(), next.value(), List.of(headers));
        DeadLetterOrigin.markAsReplayed(copy.headers(), next.topic(), next.partition(), next.offset());
        return placement.apply(copy, next.partition());
    }

    private void send(ProducerRecord<byte[], byte[]> copy, SendLedger.Entry entry, TopicPartition source) {
        if (dryRun) {
            sent.incrementAndGet();
            return;
        }
        int weight = SendBacklog.weight(copy);
        var _ = producer.send(copy, (_, error) -> {
            backlog.answered(weight);
            if (error == null) {
                sent.incrementAndGet();
            } else {
                firstMissing.merge(source, entry.place().number(), Math::min);
                ledger.answered(
                        entry, "Record " + entry.place(), error, () -> notSent(entry, CommandErrors.explain(error)));
            }
        });
        backlog.sent(weight, producer::flush);
    }

    private static CliException notSent(SendLedger.Entry entry, CliException cause) {
        return new CliException(
                cause.exitCode(), "Record " + entry.place() + " was not sent. " + cause.getMessage(), cause);
    }

    /** Sends no further copies, and waits some seconds for those in flight. For any thread. */
    void stop() {
        isStopped = true;
        producer.close(ProduceRun.CLOSE_TIMEOUT);
    }

    @Override
    public boolean flush() {
        producer.flush();
        progress.update(() -> sent + " records");
        return !isStopped && !ledger.hasFailure();
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> delivered(Map<TopicPartition, OffsetAndMetadata> accepted) {
        producer.flush();
        return dryRun
                ? Map.of()
                : Maps.transformEntries(
                        accepted,
                        (partition, end) -> Optional.ofNullable(firstMissing.get(partition))
                                .map(OffsetAndMetadata::new)
                                .orElse(end));
    }

    boolean isStopped() {
        return isStopped;
    }

    long sent() {
        return sent.get();
    }

    synchronized Optional<CliException> failure() {
        return dryRun ? ledger.firstFailure() : ledger.failure();
    }

    /** Returns a sentence that says how far the command has come. */
    String extent() {
        return ledger.extent();
    }
}
