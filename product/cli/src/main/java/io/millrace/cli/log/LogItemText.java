package io.millrace.cli.log;

import io.millrace.cli.decode.Decoded;
import io.millrace.cli.decode.RecordDecoder;
import io.millrace.cli.output.JsonText;
import io.millrace.formats.ByteText;
import io.millrace.storage.inspect.LogItem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Formats the contents of log files as text. */
final class LogItemText {
    private LogItemText() {}

    /** Writes one record at a time, because the text of a batch takes several times its size. */
    static void write(LogItem item, RecordDecoder decoder, Writer out) {
        try {
            out.write(of(item));
            if (item instanceof LogItem.Batch batch) {
                BatchContents.forEachRecord(batch, record -> writeRecord(record, decoder.decode(record), out));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Without the records of a batch. */
    static String of(LogItem item) {
        return switch (item) {
            case LogItem.File file -> file.path() + " (" + file.sizeInBytes() + " bytes)";
            case LogItem.Batch batch -> header(batch);
            case LogItem.OffsetEntry entry -> "  offset: " + entry.offset() + " position: " + entry.position();
            case LogItem.TimeEntry entry -> "  timestamp: " + entry.timestampMs() + " offset: " + entry.offset();
            case LogItem.AbortedTransaction aborted ->
                "  aborted producerId: " + aborted.producerId() + " firstOffset: " + aborted.firstOffset()
                        + " lastOffset: " + aborted.lastOffset() + " lastStableOffset: "
                        + aborted.lastStableOffset();
            case LogItem.Producer producer ->
                "  producerId: " + producer.producerId() + " producerEpoch: " + producer.epoch() + " lastSequence: "
                        + producer.lastSequence() + " lastOffset: " + producer.lastOffset() + " offsetDelta: "
                        + producer.offsetDelta() + " timestamp: " + producer.timestampMs() + " coordinatorEpoch: "
                        + producer.coordinatorEpoch() + " transactionStart: " + producer.transactionStart();
            case LogItem.EpochStart start -> "  leaderEpoch: " + start.epoch() + " from offset: " + start.offset();
            case LogItem.TopicId topic -> "  topicId: " + topic.id();
            case LogItem.Checkpointed checkpoint ->
                "  " + checkpoint.log().topicPartition() + " topicId: "
                        + checkpoint.log().topicId() + " startOffset: "
                        + checkpoint.startOffset() + " recoveryPoint: "
                        + checkpoint.recoveryPoint().offset();
            case LogItem.Finding finding ->
                finding.file() + (finding.position() < 0 ? "" : "@" + finding.position()) + ": " + finding.problem();
        };
    }

    private static String header(LogItem.Batch batch) {
        StringBuilder text = new StringBuilder(" ");
        BatchContents.headerFields(batch)
                .forEach((name, value) ->
                        text.append(' ').append(name).append(": ").append(value));
        return text.toString();
    }

    private static void writeRecord(Record record, Decoded decoded, Writer out) throws IOException {
        out.write("\n    offset: " + record.offset() + " timestamp: " + record.timestamp() + " key: ");
        writeValue(decoded.key(), out);
        out.write(" value: ");
        writeValue(decoded.value(), out);
        for (Header header : record.headers()) {
            out.write(" header: " + header.key() + '=');
            ByteText.write(header.value(), out);
        }
        if (decoded.note() != null) {
            out.write(" (not decoded: " + decoded.note() + ')');
        }
    }

    private static void writeValue(@Nullable Object value, Writer out) throws IOException {
        if (value instanceof ByteBuffer buffer) {
            ByteText.write(Utils.toArray(buffer), out);
        } else {
            out.write(JsonText.of(value));
        }
    }
}
