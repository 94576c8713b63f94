package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.CommandErrors;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Terminal;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.ProgressLine;
import io.millrace.migration.admin.AdminResponses;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Sends lines as records, and counts the acknowledged ones. The command's thread sends, the producer's thread reports acknowledgements, and the
 * JVM's shutdown thread may interrupt. The counters are guarded by this object's lock.
 */
final class ProduceRun {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final String topic;
    private final boolean json;
    private final PrintWriter out;
    private final PrintWriter err;
    private final ProgressLine progress;
    private final long startNanos = System.nanoTime();
    /** By partition. */
    private final Map<Integer, OffsetRange> acknowledged = new TreeMap<>();

    private long records;
    private long bytes;
    private @Nullable CliException failure;
    private boolean interrupted;
    private boolean summaryPrinted;
    /** The line that the producer has not accepted yet, or 0. */
    private long blockedLine;

    private volatile @Nullable Thread sender;

    /** Offsets that were acknowledged in one partition. They are -1 with acks=0. */
    private record OffsetRange(long first, long last) {
        OffsetRange merge(OffsetRange other) {
            return new OffsetRange(Math.min(first, other.first), Math.max(last, other.last));
        }
    }

    ProduceRun(String topic, boolean json, PrintWriter out, PrintWriter err) {
        this.topic = topic;
        this.json = json;
        this.out = out;
        this.err = err;
        this.progress = new ProgressLine(err, Terminal.isStderrTerminal());
    }

    /** Sends lines until they end, one fails or {@link #interrupt} is called. Then waits for the acknowledgements. */
    void sendAll(Producer<byte[], byte[]> producer, LineReader lines, RecordParser parser, ProduceInput input)
            throws IOException {
        boolean showsProgress = input.isFile() || (Terminal.isStderrTerminal() && !Terminal.isStdinTerminal());
        sender = Thread.currentThread();
        while (!isStopped()) {
            ProducerRecord<byte[], byte[]> next = readNext(lines, parser);
            if (next == null) {
                break;
            }
            send(producer, next, lines.lineNumber());
            if (showsProgress) {
                progress.update(
                        () -> String.format(Locale.ROOT, "%,d records, %s", lines.lineNumber(), input.progress()));
            }
        }
        if (!isInterrupted()) {
            producer.flush();
        }
    }

    /** Stops reading lines and sends the records that the producer has accepted. A line that it has not accepted yet fails. */
    void interrupt(Producer<byte[], byte[]> producer) {
        synchronized (this) {
            interrupted = true;
            if (blockedLine > 0 && sender != null) {
                sender.interrupt();
            }
        }
        producer.close(CLOSE_TIMEOUT);
        synchronized (this) {
            if (blockedLine > 0) {
                fail(stoppedBeforeResponse(blockedLine));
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

    /** The first failure, or null. */
    synchronized @Nullable CliException failure() {
        return failure;
    }

    private synchronized boolean isInterrupted() {
        return interrupted;
    }

    private synchronized boolean isStopped() {
        return failure != null || interrupted;
    }

    /** Returns null at the end of the input, and after an invalid line. */
    private @Nullable ProducerRecord<byte[], byte[]> readNext(LineReader lines, RecordParser parser)
            throws IOException {
        try {
            byte[] line = lines.next();
            while (line != null && parser.isSkipped(line)) {
                line = lines.next();
            }
            return line == null ? null : parser.parse(line);
        } catch (RecordFormatException e) {
            fail(new CliException(
                    ExitCode.USAGE,
                    "Line " + Math.max(1, lines.lineNumber()) + " is invalid and was not sent: " + e.getMessage() + '.',
                    e));
            return null;
        } catch (CharacterCodingException e) {
            fail(new CliException(
                    ExitCode.USAGE,
                    "The input after line " + lines.lineNumber()
                            + " was not sent: it is not valid UTF-16, although it begins with the byte-order mark of"
                            + " UTF-16.",
                    e));
            return null;
        }
    }

    private void send(Producer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> next, long lineNumber) {
        int size = size(next.key()) + size(next.value());
        setBlockedLine(lineNumber);
        try {
            var _ = producer.send(next, (metadata, error) -> complete(metadata, error, lineNumber, size));
        } catch (RuntimeException e) {
            fail(isInterrupted() ? stoppedBeforeResponse(lineNumber) : explain(e, lineNumber));
            var _ = Thread.interrupted(); // clears the interrupt, which was meant for this call only
        }
        setBlockedLine(0);
    }

    private synchronized void setBlockedLine(long lineNumber) {
        blockedLine = lineNumber;
    }

    private synchronized void complete(
            @Nullable RecordMetadata metadata, @Nullable Exception error, long lineNumber, int size) {
        if (blockedLine == lineNumber) {
            blockedLine = 0;
        }
        if (error != null || metadata == null) {
            fail(explain(error == null ? new IllegalStateException("no metadata") : error, lineNumber));
            return;
        }
        records++;
        bytes += size;
        acknowledged.merge(
                metadata.partition(), new OffsetRange(metadata.offset(), metadata.offset()), OffsetRange::merge);
    }

    private synchronized void fail(CliException cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    private static CliException stoppedBeforeResponse(long lineNumber) {
        return new CliException(
                ExitCode.FAILED,
                "Line " + lineNumber + " was not written: the command was stopped before the broker responded.");
    }

    private CliException explain(Exception error, long lineNumber) {
        Throwable cause = AdminResponses.unwrapped(error);
        // For a partition that the topic lacks, the text begins with "Partition".
        if (cause instanceof TimeoutException
                && String.valueOf(cause.getMessage()).startsWith("Partition ")) {
            return new CliException(
                    ExitCode.NOT_FOUND,
                    "Line " + lineNumber + " was not written: topic '" + topic
                            + "' lacks its partition. Add partitions with 'millrace topic alter', or leave the partition out.",
                    cause);
        }
        if (cause instanceof TimeoutException
                && String.valueOf(cause.getMessage()).contains("not present in metadata")) {
            return CliException.topicNotFound(topic);
        }
        CliException explained = CommandErrors.explain(cause);
        return new CliException(
                explained.exitCode(), "Line " + lineNumber + " was not written: " + explained.getMessage(), cause);
    }

    private String summary() {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        return String.format(
                Locale.ROOT,
                "%,d record%s (%,d bytes) written to %d partition%s of %s in %.1f s%s",
                records,
                records == 1 ? "" : "s",
                bytes,
                acknowledged.size(),
                acknowledged.size() == 1 ? "" : "s",
                topic,
                seconds,
                failure == null ? "" : ", then an error");
    }

    private Map<String, @Nullable Object> toJson() {
        List<Map<String, @Nullable Object>> partitions = new ArrayList<>();
        acknowledged.forEach((partition, offsets) -> partitions.add(
                JsonText.object("partition", partition, "firstOffset", offsets.first(), "lastOffset", offsets.last())));
        return JsonText.object(
                "topic",
                topic,
                "records",
                records,
                "bytes",
                bytes,
                "partitions",
                partitions,
                "complete",
                failure == null);
    }

    private static int size(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
