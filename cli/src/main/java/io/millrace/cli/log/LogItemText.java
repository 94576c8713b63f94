package io.millrace.cli.log;

import io.millrace.cli.decode.Decoded;
import io.millrace.cli.decode.RecordDecoder;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.record.ByteText;
import io.millrace.storage.inspect.LogItem;
import java.nio.ByteBuffer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/** Formats the contents of log files as text. */
final class LogItemText {
    private LogItemText() {}

    static String of(LogItem item) {
        return of(item, RecordDecoder.NONE);
    }

    static String of(LogItem item, RecordDecoder decoder) {
        return switch (item) {
            case LogItem.File file -> file.path() + " (" + file.sizeInBytes() + " bytes)";
            case LogItem.Batch batch -> batch(batch, decoder);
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

    private static String batch(LogItem.Batch batch, RecordDecoder decoder) {
        StringBuilder text = new StringBuilder(" ");
        BatchContents.headerFields(batch)
                .forEach((name, value) ->
                        text.append(' ').append(name).append(": ").append(value));
        BatchContents.forEachRecord(
                batch, record -> appendRecord(text.append("\n   "), record, decoder.decode(record)));
        return text.toString();
    }

    private static void appendRecord(StringBuilder text, Record record, Decoded decoded) {
        text.append(" offset: ").append(record.offset()).append(" timestamp: ").append(record.timestamp());
        text.append(" key: ").append(format(decoded.key())).append(" value: ").append(format(decoded.value()));
        for (Header header : record.headers()) {
            byte[] value = header.value();
            text.append(" header: ").append(header.key()).append('=');
            text.append(format(value == null ? null : ByteBuffer.wrap(value)));
        }
        if (decoded.note() != null) {
            text.append(" (not decoded: ").append(decoded.note()).append(')');
        }
    }

    private static String format(@Nullable Object value) {
        return switch (value) {
            case null -> "null";
            case ByteBuffer buffer -> {
                byte[] bytes = BatchContents.bytes(buffer);
                yield ByteText.utf8(bytes).orElseGet(() -> "base64:" + ByteText.base64(bytes));
            }
            default -> JsonText.of(value);
        };
    }
}
