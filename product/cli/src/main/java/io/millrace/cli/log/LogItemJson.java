package io.millrace.cli.log;

import com.fasterxml.jackson.core.JsonGenerator;
import io.millrace.cli.decode.Decoded;
import io.millrace.cli.decode.RecordDecoder;
import io.millrace.cli.output.JsonText;
import io.millrace.formats.ByteText;
import io.millrace.storage.inspect.LogItem;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Formats the contents of log files as JSON: one object per item, whose field "type" names the kind of item. */
final class LogItemJson {
    private LogItemJson() {}

    static String of(LogItem item) {
        return JsonText.of(toJson(item));
    }

    static void write(LogItem item, RecordDecoder decoder, Writer out) {
        JsonText.write(out, json -> {
            if (item instanceof LogItem.Batch batch && batch.bytes() != null) {
                writeWithRecords(batch, decoder, json);
            } else {
                json.writePOJO(toJson(item));
            }
        });
    }

    private static Map<String, @Nullable Object> toJson(LogItem item) {
        return switch (item) {
            case LogItem.File file ->
                JsonText.object("type", "file", "path", file.path().toString(), "size", file.sizeInBytes());
            case LogItem.Batch batch -> batch(batch);
            case LogItem.OffsetEntry entry ->
                JsonText.object("type", "offsetEntry", "offset", entry.offset(), "position", entry.position());
            case LogItem.TimeEntry entry ->
                JsonText.object("type", "timeEntry", "timestamp", entry.timestampMs(), "offset", entry.offset());
            case LogItem.AbortedTransaction aborted ->
                JsonText.object(
                        "type", "abortedTransaction",
                        "producerId", aborted.producerId(),
                        "firstOffset", aborted.firstOffset(),
                        "lastOffset", aborted.lastOffset(),
                        "lastStableOffset", aborted.lastStableOffset());
            case LogItem.Producer producer ->
                JsonText.object(
                        "type", "producer",
                        "producerId", producer.producerId(),
                        "producerEpoch", producer.epoch(),
                        "lastSequence", producer.lastSequence(),
                        "lastOffset", producer.lastOffset(),
                        "offsetDelta", producer.offsetDelta(),
                        "timestamp", producer.timestampMs(),
                        "coordinatorEpoch", producer.coordinatorEpoch(),
                        "transactionStart", producer.transactionStart());
            case LogItem.EpochStart start ->
                JsonText.object("type", "epochStart", "leaderEpoch", start.epoch(), "offset", start.offset());
            case LogItem.TopicId topic ->
                JsonText.object("type", "topicId", "topicId", topic.id().toString());
            case LogItem.Checkpointed checkpoint ->
                JsonText.object(
                        "type", "checkpoint",
                        "topic", checkpoint.log().topic(),
                        "partition", checkpoint.log().partition(),
                        "topicId", checkpoint.log().topicId().toString(),
                        "startOffset", checkpoint.startOffset(),
                        "recoveryPoint", checkpoint.recoveryPoint().offset());
            case LogItem.Finding finding ->
                JsonText.object(
                        "type", "finding",
                        "file", finding.file().toString(),
                        "position", finding.position(),
                        "problem", finding.problem());
        };
    }

    private static Map<String, @Nullable Object> batch(LogItem.Batch batch) {
        Map<String, @Nullable Object> fields = JsonText.object("type", "batch");
        fields.putAll(BatchContents.headerFields(batch));
        return fields;
    }

    /**
     * Puts the records into the field "records", which otherwise has their number. Writes one at a time, because the text of a batch takes
     * several times its size.
     */
    private static void writeWithRecords(LogItem.Batch batch, RecordDecoder decoder, JsonGenerator json)
            throws IOException {
        Map<String, @Nullable Object> fields = batch(batch);
        fields.put("recordCount", fields.remove("records"));
        json.writeStartObject();
        for (var field : fields.entrySet()) {
            json.writePOJOField(field.getKey(), field.getValue());
        }
        json.writeArrayFieldStart("records");
        BatchContents.forEachRecord(batch, record -> json.writePOJO(record(record, decoder.decode(record))));
        json.writeEndArray();
        json.writeEndObject();
    }

    private static Map<String, @Nullable Object> record(Record record, Decoded decoded) {
        Map<String, @Nullable Object> fields =
                JsonText.object("offset", record.offset(), "timestamp", record.timestamp());
        putBytes(fields, "key", decoded.key());
        putBytes(fields, "value", decoded.value());
        if (decoded.note() != null) {
            fields.put("note", decoded.note());
        }
        List<Map<String, @Nullable Object>> headers = new ArrayList<>();
        for (Header header : record.headers()) {
            Map<String, @Nullable Object> headerFields = JsonText.object("key", header.key());
            putBytes(headerFields, "value", Utils.wrapNullable(header.value()));
            headers.add(headerFields);
        }
        fields.put("headers", headers);
        return fields;
    }

    /** Puts bytes as text, or as base64 with another name if they are not UTF-8. Other values are decoded already. */
    private static void putBytes(Map<String, @Nullable Object> fields, String name, @Nullable Object value) {
        if (value instanceof ByteBuffer buffer) {
            byte[] bytes = Utils.toArray(buffer);
            if (ByteText.isUtf8(bytes)) {
                fields.put(name, ByteText.reader(bytes));
            } else {
                fields.put(name + "Base64", bytes);
            }
        } else {
            fields.put(name, value);
        }
    }
}
