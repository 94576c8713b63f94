package io.millrace.cli.record;

import io.millrace.api.queues.DeadLetterOrigin;
import io.millrace.api.queues.SpringRetries;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientFailure;
import io.millrace.cli.command.CommandErrors;
import io.millrace.cli.output.ProgressLine;
import io.millrace.formats.HeaderNames;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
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
    private final EarliestFailure failure = new EarliestFailure();

    /** For the command's thread. */
    private long readRecords;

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
        long position = readRecords++;
        String source = "Record " + next.topic() + '-' + next.partition() + '@' + next.offset();
        if (next.key() == null && next.value() == null && next.headers().lastHeader(DEAD_LETTER_HEADER) != null) {
            String reason =
                    "It only refers to the failed record. Give it back to its share group with 'millrace queue redrive GROUP'.";
            failure.add(position, () -> notSent(source, CliException.failed(reason)));
        }
        Header[] original = next.headers().toArray();
        dropped.see(original);
        Header[] headers = dropped.remaining(SpringRetries.headersOfCopy(original, target));
        HeaderNames.copyProblem(headers)
                .ifPresent(reason -> failure.add(position, () -> notSent(source, CliException.failed(reason))));
        if (failure.isPresent()) {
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
        int weight = SendBacklog.weight(copy);
        var _ = producer.send(copy, (_, error) -> {
            backlog.answered(weight);
            if (error == null) {
                sent.incrementAndGet();
                failure.written(position, () -> source);
            } else if (ClientFailure.BESIDE_INVALID_RECORD.matches(error)) {
                failure.besideInvalid(position, source);
            } else if (EarliestFailure.isRefusal(error)) {
                failure.add(position, () -> notSent(source, CommandErrors.explain(error)));
            } else {
                failure.add(position, () -> EarliestFailure.unacknowledged(source, error));
            }
        });
        backlog.sent(weight, producer::flush);
    }

    private static CliException notSent(String source, CliException cause) {
        return new CliException(cause.exitCode(), source + " was not sent. " + cause.getMessage(), cause);
    }

    @Override
    public boolean flush() {
        producer.flush();
        progress.update(() -> sent + " records");
        return !failure.isPresent();
    }

    @Override
    public boolean allowsCommits() {
        return !dryRun && !failure.isPresent();
    }

    long sent() {
        return sent.get();
    }

    Optional<CliException> failure() {
        return Optional.ofNullable(failure.get());
    }
}
