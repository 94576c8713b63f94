package io.millrace.cli.find;

import com.fasterxml.jackson.core.JsonGenerator;
import io.millrace.api.find.TimelineEntry;
import io.millrace.formats.ByteText;
import io.millrace.formats.DecodedBytes;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.RecordFields;
import io.millrace.formats.RecordText;
import io.millrace.formats.registry.RecordPart;
import io.millrace.system.UntrustedText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats the entries of a timeline, with their keys and values decoded. */
record TimelinePrinter(RecordDecoding decoding, boolean printsHeaders) {
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    /** Writes the fields of {@code consume --decode --json}, and those of the timeline. */
    void writeJson(TimelineEntry entry, JsonGenerator json) throws IOException {
        Optional<RecordFields> fields = fields(entry);
        json.writeStartObject();
        if (fields.isPresent()) {
            RecordText.writeFields(
                    json,
                    entry.topic(),
                    fields.get(),
                    decoded(RecordPart.KEY, fields.get()),
                    decoded(RecordPart.VALUE, fields.get()));
        }
        for (Map.Entry<String, Object> field :
                (fields.isPresent() ? entry.annotations() : entry.withoutRecord()).entrySet()) {
            json.writePOJOField(field.getKey(), field.getValue());
        }
        json.writeEndObject();
    }

    /** Returns a line for the record, and an indented line for each fact about it. */
    String text(TimelineEntry entry) {
        Optional<RecordFields> fields = fields(entry);
        List<String> lines = new ArrayList<>();
        lines.add((entry.timestampMs() < 0 ? "no timestamp" : TIME.format(Instant.ofEpochMilli(entry.timestampMs())))
                + "  " + place(entry.topic(), entry.partition(), entry.offset()) + "  "
                + fields.map(each -> text(RecordPart.KEY, each) + "  " + text(RecordPart.VALUE, each))
                        .orElseGet(entry::tooLarge));
        if (printsHeaders && fields.isPresent()) {
            fields.get().headers().forEach(header -> lines.add(header.key() + ": " + ByteText.of(header.value())));
        }
        entry.deadLetterOf()
                .ifPresent(origin -> lines.add("dead letter for " + place(origin) + ", given up by " + origin.group()));
        addGroups(entry, TimelineEntry.State.PASSED, "passed by ", lines);
        addGroups(entry, TimelineEntry.State.BEHIND, "not yet passed by ", lines);
        addGroups(entry, TimelineEntry.State.UNKNOWN, "unknown for ", lines);
        entry.deadLetters()
                .forEach(letter -> lines.add("given up by " + letter.group() + ": dead letter " + place(letter)));
        return lines.stream().map(UntrustedText::oneLine).collect(Collectors.joining("\n    ", "", "\n"));
    }

    private static void addGroups(TimelineEntry entry, TimelineEntry.State state, String label, List<String> lines) {
        List<String> groups = entry.groups().stream()
                .filter(each -> each.state() == state)
                .map(TimelineEntry.GroupState::group)
                .toList();
        if (!groups.isEmpty()) {
            lines.add(label + String.join(", ", groups));
        }
    }

    private static String place(TimelineEntry.Letter letter) {
        return place(letter.topic(), letter.partition(), letter.offset());
    }

    private static String place(String topic, int partition, long offset) {
        return topic + '-' + partition + '@' + offset;
    }

    private static Optional<RecordFields> fields(TimelineEntry entry) {
        return entry.record().map(found -> RecordFields.of(entry.partition(), found));
    }

    private String text(RecordPart part, RecordFields fields) {
        DecodedBytes decoded = decoded(part, fields);
        String text = ByteText.of(RecordText.of(fields.part(part), decoded));
        return decoded == null || decoded.warning() == null ? text : text + " (" + decoded.warning() + ')';
    }

    private @Nullable DecodedBytes decoded(RecordPart part, RecordFields fields) {
        ByteBuffer bytes = fields.part(part);
        return bytes == null ? null : decoding.preview(part, bytes, fields.headers(), bytes.remaining());
    }
}
