package io.millrace.cli.record;

import io.millrace.api.queues.DeadLetterOrigin;
import io.millrace.api.queues.SpringRetries;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.CommandErrors;
import io.millrace.cli.output.ProgressLine;
import io.millrace.formats.HeaderNames;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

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
    private final AtomicReference<@Nullable CliException> failure = new AtomicReference<>();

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

    @Override
    public void accept(ConsumerRecord<byte[], byte[]> next) {
        String source = next.topic() + '-' + next.partition() + '@' + next.offset();
        if (next.key() == null && next.value() == null && next.headers().lastHeader(DEAD_LETTER_HEADER) != null) {
            fail(
                    source,
                    CliException.failed(
                            "It only refers to the failed record. Give it back to its share group with 'millrace queue redrive GROUP'."));
        }
        Header[] original = next.headers().toArray();
        dropped.see(original);
        Header[] headers = dropped.remaining(SpringRetries.headersOfCopy(original, target));
        HeaderNames.copyProblem(headers).ifPresent(reason -> fail(source, CliException.failed(reason)));
        if (failure.get() != null) {
            return;
        }
        var copy = placement.apply(
                new ProducerRecord<>(
                        target, keepsPartitions ? next.partition() : null, next.key(), next.value(), List.of(headers)),
                next.partition());
        if (dryRun) {
            sent.incrementAndGet();
            return;
        }
        DeadLetterOrigin.markAsReplayed(copy.headers(), next.topic(), next.partition(), next.offset());
        var _ = producer.send(copy, (_, error) -> {
            if (error == null) {
                sent.incrementAndGet();
            } else {
                fail(source, CommandErrors.explain(error));
            }
        });
    }

    private void fail(String source, CliException cause) {
        failure.compareAndSet(
                null,
                new CliException(cause.exitCode(), "Record " + source + " was not sent. " + cause.getMessage(), cause));
    }

    @Override
    public boolean flush() {
        producer.flush();
        progress.update(() -> sent + " records");
        return failure.get() == null;
    }

    @Override
    public boolean allowsCommits() {
        return !dryRun && failure.get() == null;
    }

    long sent() {
        return sent.get();
    }

    Optional<CliException> failure() {
        return Optional.ofNullable(failure.get());
    }
}
