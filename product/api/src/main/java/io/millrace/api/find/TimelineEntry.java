package io.millrace.api.find;

import io.millrace.protocol.operation.RecordJson;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * A record that a search has found, or a dead letter of such a record.
 *
 * @param content see {@link #encode}; empty if the record needs more than {@link #CONTENT_BYTES_MAX}
 * @param groups those that read its partition, and that the user may describe
 * @param deadLetters the places of its dead letters, which are entries too
 * @param deadLetterOf for a dead letter, the place of the record that a group has given up
 */
public record TimelineEntry(
        String topic,
        int partition,
        long offset,
        long timestampMs,
        String content,
        List<GroupState> groups,
        List<Letter> deadLetters,
        Optional<Letter> deadLetterOf) {
    public static final int CONTENT_BYTES_MAX = 2 << 20;

    /** The position of a group, compared with the record. */
    public enum State {
        PASSED,
        BEHIND,

        /** The group has no offset. Or it is a share group, which finishes records in any order, and has unfinished ones. */
        UNKNOWN
    }

    public record GroupState(String group, State state) {}

    public record Letter(String group, String topic, int partition, long offset) {}

    /** Returns Kafka's format of one record in Base64, without offset and timestamp. */
    public static String encode(Record entry) throws IOException {
        var bytes = new ByteArrayOutputStream(entry.sizeInBytes());
        DefaultRecord.writeTo(new DataOutputStream(bytes), 0, 0, entry.key(), entry.value(), entry.headers());
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    /** Empty if the record is {@linkplain #tooLarge too large}. */
    public Optional<Record> record() {
        return content.isEmpty()
                ? Optional.empty()
                : Optional.of(DefaultRecord.readFrom(
                        ByteBuffer.wrap(Base64.getDecoder().decode(content)),
                        offset,
                        timestampMs,
                        RecordBatch.NO_SEQUENCE,
                        null));
    }

    /** The sentence that stands for a missing {@link #record}. */
    public String tooLarge() {
        return "The record is too large for a timeline. Read it with: millrace consume " + topic + " --partition "
                + partition + " --from " + offset + " --count 1";
    }

    /** The fields that the JSON of all interfaces has besides those of the record. */
    public Map<String, Object> annotations() {
        Map<String, Object> fields = new LinkedHashMap<>();
        Map<String, String> states = new LinkedHashMap<>();
        groups.forEach(each -> states.put(each.group(), each.state().name().toLowerCase(Locale.ROOT)));
        fields.put("groups", states);
        fields.put("deadLetters", deadLetters.stream().map(RecordJson::fields).toList());
        deadLetterOf.ifPresent(origin -> fields.put("deadLetterOf", RecordJson.fields(origin)));
        return fields;
    }

    /** All fields of the JSON of an entry without a {@link #record}. */
    public Map<String, Object> withoutRecord() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topic", topic);
        fields.put("partition", partition);
        fields.put("offset", offset);
        fields.put("timestamp", timestampMs);
        fields.put("error", tooLarge());
        fields.putAll(annotations());
        return fields;
    }
}
