package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientFailure;
import io.millrace.cli.command.CommandErrors;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Terminal;
import io.millrace.cli.input.InputPlace;
import io.millrace.cli.input.InputReader;
import io.millrace.cli.input.RecordFormatException;
import io.millrace.cli.input.UnreadableInputException;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.ProgressLine;
import io.millrace.client.AdminResponses;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * Sends the items of the input as records, and counts the acknowledged ones. The command's thread sends, the producer's thread reports acknowledgements, and the
 * JVM's shutdown thread may interrupt. An acknowledgement does not take this object's lock, because the two threads would compete for it at each record.
 */
final class ProduceRun {
    /** For the records in flight when a signal stops the command. */
    static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final String topic;
    private final RecordPreparation preparation;
    private final boolean json;
    private final PrintWriter out;
    private final PrintWriter err;
    private final ProgressLine progress;
    private final long startNanos = System.nanoTime();

    private final AcknowledgedRecords acknowledged = new AcknowledgedRecords();
    private final SendBacklog backlog = new SendBacklog(System::nanoTime);
    private final SendLedger ledger = new SendLedger();

    private volatile boolean interrupted;
    /** Whether a stop now may leave out records. The writer of a pipe may have been stopped too. Someone who types may end with Ctrl-C. */
    private volatile boolean expectsInput = true;

    private boolean summaryPrinted;
    /** The record that the producer has not accepted yet. Guarded by this object's lock. */
    private @Nullable SentRecord blocked;

    private volatile @Nullable Thread sender;

    /** Receives the answer to one record. */
    private final class SentRecord implements Callback {
        private final SendLedger.Entry entry;
        private final InputPlace place;
        private final int size;
        private final int weight;
        private volatile boolean isAnswered;

        SentRecord(ProducerRecord<byte[], byte[]> next, InputPlace place) {
            this.entry = ledger.begin(
                    place.element() == 0
                            ? new SendLedger.Place("line ", place.line())
                            : new SendLedger.Place("element ", place.element()));
            this.place = place;
            this.size = SendBacklog.size(next.key()) + SendBacklog.size(next.value());
            this.weight = SendBacklog.weight(next);
        }

        @Override
        public void onCompletion(@Nullable RecordMetadata metadata, @Nullable Exception error) {
            backlog.answered(weight);
            if (error == null && metadata != null) {
                acknowledged.add(metadata, size);
            } else {
                failAt(this, error == null ? new IllegalStateException("no metadata") : error);
            }
            isAnswered = true;
        }
    }

    ProduceRun(String topic, RecordPreparation preparation, boolean json, PrintWriter out, PrintWriter err) {
        this.topic = topic;
        this.preparation = preparation;
        this.json = json;
        this.out = out;
        this.err = err;
        this.progress = new ProgressLine(err, Terminal.isStderrTerminal());
    }

    /** Sends items until they end, one fails or {@link #interrupt} is called. Then waits for the acknowledgements. */
    void sendAll(Producer<byte[], byte[]> producer, InputReader reader, RecordParser parser, ProduceInput input)
            throws IOException {
        boolean showsProgress = input.isFile() || (Terminal.isStderrTerminal() && !Terminal.isStdinTerminal());
        sender = Thread.currentThread();
        expectsInput = input.isFile() || !Terminal.isStdinTerminal();

        long sentRecords = 0;
        while (!isStopped()) {
            ProducerRecord<byte[], byte[]> next = readNext(producer, reader, parser);
            // A record may have failed during the read. And Ctrl-C also stops the writer of a pipe, which ends the
            // input in the middle of a record.
            if (isStopped()) {
                break;
            }
            if (next == null) {
                expectsInput &= input.isPipe();
                break;
            }
            send(producer, next, parser.wasCopy(), reader.place());
            long count = ++sentRecords;

            if (showsProgress) {
                progress.update(() -> String.format(Locale.ROOT, "%,d records, %s", count, input.progress()));
            }
        }
        flush(producer);
    }

    /** Stops reading and sends the records that the producer has accepted. A record that it has not accepted yet fails. */
    void interrupt(Producer<byte[], byte[]> producer) {
        synchronized (this) {
            interrupted = true;
            if (blocked != null && !blocked.isAnswered && sender != null) {
                sender.interrupt();
            }
        }
        producer.close(CLOSE_TIMEOUT);
        synchronized (this) {
            if (blocked != null && !blocked.isAnswered) {
                InputPlace place = blocked.place;
                ledger.notWritten(blocked.entry, () -> stoppedBeforeResponse(place));
            }
        }
    }

    /** Prints the summary, at most once. */
    synchronized void printSummary() {
        if (summaryPrinted) {
            return;
        }
        summaryPrinted = true;
        progress.erase();
        if (json) {
            out.println(JsonText.of(toJson()));
            out.flush();
        } else {

            err.println(summary());
            err.flush();
        }
    }

    /** The failure that comes first in the input, or null. */
    @Nullable
    CliException failure() {
        if (ledger.hasFailure() || !interrupted || !expectsInput) {
            return ledger.failure().orElse(null);
        }
        return CliException.failed(
                "The command was stopped, so it may have left out a part of its input.\n" + ledger.extent());
    }

    boolean wasInterrupted() {
        return interrupted;
    }

    private boolean isStopped() {
        return ledger.hasFailure() || interrupted;
    }

    /** Returns null at the end of the input, and after an invalid item. */
    private @Nullable ProducerRecord<byte[], byte[]> readNext(
            Producer<byte[], byte[]> producer, InputReader reader, RecordParser parser) throws IOException {
        try {
            byte[] item = reader.next();
            while (item != null && parser.isSkipped(item)) {
                item = reader.next();
            }
            return item == null ? null : parser.parse(item);
        } catch (RecordFormatException e) {
            failAtInput(producer, reader.place().subject() + " is invalid and was not sent: " + e.getMessage(), e);
        } catch (UnreadableInputException e) {
            failAtInput(producer, "Cannot read the input: " + e.getMessage(), e);
        } catch (CharacterCodingException e) {
            failAtInput(
                    producer,
                    "The input from about line " + reader.place().line()
                            + " on was not sent: it is not valid UTF-16, although it begins with the byte-order mark of"
                            + " UTF-16",
                    e);
        }
        return null;
    }

    /** Waits for the earlier records. If the broker rejects one of them, that is the first failure. */
    private void failAtInput(Producer<byte[], byte[]> producer, String message, Exception cause) {
        flush(producer);
        long records = acknowledged.totals().records();
        String before = records > 1
                ? String.format(Locale.ROOT, "The %,d records before it were", records)
                : records == 1 ? "The record before it was" : "Nothing was";
        ledger.inputFailed(() -> CliException.usage(message + ". " + before + " sent.", cause));
    }

    private void flush(Producer<byte[], byte[]> producer) {
        if (!interrupted) {
            producer.flush();
        }
    }

    private void send(
            Producer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> next, boolean isCopy, InputPlace place) {
        SentRecord sent = begin(next, place);
        try {
            var _ = producer.send(preparation.prepare(next, isCopy, producer), sent);
        } catch (RuntimeException e) {
            ledger.notWritten(sent.entry, () -> interrupted ? stoppedBeforeResponse(place) : explain(e, place));
        }
        unblock();
        var _ = Thread.interrupted(); // clears an interrupt, which was meant for this call only
        backlog.sent(sent.weight, () -> flush(producer));
    }

    /** One step, because {@link #interrupt} must find each record that the ledger has and the producer lacks. */
    private synchronized SentRecord begin(ProducerRecord<byte[], byte[]> next, InputPlace place) {
        blocked = new SentRecord(next, place);
        return blocked;
    }

    private synchronized void unblock() {
        blocked = null;
    }

    private synchronized void failAt(SentRecord sent, Exception cause) {
        // The producer reports a record that it does not accept on the sender's thread.
        if (Thread.currentThread().equals(sender) && sent.equals(blocked)) {
            ledger.notWritten(sent.entry, () -> explain(cause, sent.place));
        } else {
            ledger.answered(sent.entry, sent.place.subject(), cause, () -> explain(cause, sent.place));
        }
    }

    private static CliException stoppedBeforeResponse(InputPlace place) {
        return CliException.failed(
                place.subject() + " was not written: the command was stopped before the broker responded.");
    }

    private CliException explain(Exception error, InputPlace place) {
        Throwable cause = AdminResponses.unwrapped(error);
        if (ClientFailure.UNKNOWN_PARTITION.matches(cause)) {
            return new CliException(
                    ExitCode.NOT_FOUND,
                    place.subject() + " was not written: topic '" + topic
                            + "' lacks its partition. Add partitions with 'millrace topic alter TOPIC --partitions N', or leave the partition out.",
                    cause);
        }
        // The producer has the same message for a broker that does not answer, but then no such cause.
        if (cause instanceof TimeoutException && cause.getCause() instanceof UnknownTopicOrPartitionException) {
            return CliException.topicNotFound(topic);
        }
        CliException explained = CommandErrors.explain(cause);
        return new CliException(
                explained.exitCode(), place.subject() + " was not written: " + explained.getMessage(), cause);
    }

    private String summary() {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        AcknowledgedRecords.Totals totals = acknowledged.totals();
        return String.format(
                Locale.ROOT,
                "%,d record%s (%,d bytes) written to %d partition%s of %s in %.1f s%s",
                totals.records(),
                totals.records() == 1 ? "" : "s",
                totals.bytes(),
                totals.ranges().size(),
                totals.ranges().size() == 1 ? "" : "s",
                topic,
                seconds,
                failure() == null ? "" : ", then an error");
    }

    private Map<String, @Nullable Object> toJson() {
        AcknowledgedRecords.Totals totals = acknowledged.totals();
        List<Map<String, @Nullable Object>> partitions = new ArrayList<>();
        for (AcknowledgedRecords.OffsetRange range : totals.ranges()) {
            partitions.add(JsonText.object(
                    "partition", range.partition(), "firstOffset", range.first(), "lastOffset", range.last()));
        }
        return JsonText.object(
                "topic",
                topic,
                "records",
                totals.records(),
                "bytes",
                totals.bytes(),
                "partitions",
                partitions,
                "complete",
                failure() == null);
    }
}
