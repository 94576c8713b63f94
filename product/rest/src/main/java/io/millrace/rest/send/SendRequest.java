package io.millrace.rest.send;

import io.millrace.formats.registry.RecordPart;
import io.millrace.http.HttpAnswer;
import io.millrace.http.HttpCall;
import io.millrace.rest.QueryParameters;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import io.millrace.rest.RestRoute;
import io.millrace.rest.produce.JsonSlice;
import io.millrace.rest.produce.OutgoingRecord;
import io.millrace.rest.produce.RecordIntake;
import io.millrace.rest.produce.SchemaEncoders;
import io.millrace.rest.produce.Upload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Decodes the body of one request to {@code /v1/topics/TOPIC/records}. */
public final class SendRequest implements RecordIntake.BodyFormat {
    private static final String PATH = "/v1/topics/{topic}/records";
    private static final Set<String> PARAMETERS = Set.of(
            "key",
            "keyField",
            "partition",
            "timestamp",
            "header",
            "copyHeader",
            "format",
            "schema",
            "version",
            "message",
            "keySchema");

    /** Larger bodies are not split into lines on the event loop. */
    private static final int QUICK_BYTES_MAX = 256 << 10;

    private final HttpCall http;
    private final RecordTemplate template;
    private final Layout layout;

    private enum Layout {
        RAW,
        LINES,
        JSON_LINES,
        RECORDS,
        ARRAY,
        BINARY_EVENT,
        STRUCTURED_EVENT,
        EVENT_BATCH
    }

    private SendRequest(RestCall call, SchemaEncoders schemas) {
        this.http = call.http();
        this.template = new RecordTemplate(call, schemas);
        this.layout = call.query().text("format").map(SendRequest::named).orElseGet(() -> detect(call.http()));
    }

    public static List<RestRoute> routes(RecordIntake intake, SchemaEncoders schemas) {
        return List.of(
                new RestRoute(
                        "POST",
                        PATH,
                        PARAMETERS,
                        call -> intake.serve(call, call.http().parameter("topic"), new SendRequest(call, schemas))),
                new RestRoute("OPTIONS", PATH, PARAMETERS, call -> {
                    // A webhook gets consent only for a URL and a login with which it can deliver.
                    var _ = new SendRequest(call, schemas);
                    RecordIntake.requireWritable(call, call.http().parameter("topic"));
                    return new HttpAnswer(200)
                            .allowing(List.of("GET", "OPTIONS", "POST"))
                            .with(CloudEventBinding.consent(call.http()))
                            .now();
                }));
    }

    private static Layout named(String format) {
        return switch (format) {
            case "raw" -> Layout.RAW;
            case "lines" -> Layout.LINES;
            case "records" -> Layout.RECORDS;
            case "array" -> Layout.ARRAY;
            default -> throw QueryParameters.invalid("format", format, "raw, lines, array or records");
        };
    }

    private static Layout detect(HttpCall call) {
        String type = RecordIntake.mediaType(call);
        if (type.startsWith(CloudEventBinding.STRUCTURED)) {
            return type.equals(CloudEventBinding.BATCH_JSON) ? Layout.EVENT_BATCH : Layout.STRUCTURED_EVENT;
        }
        if (CloudEventBinding.isBinary(call)) {
            return Layout.BINARY_EVENT;
        }
        return switch (type) {
            case "application/x-ndjson", "application/ndjson", "application/jsonl", "application/jsonlines" ->
                Layout.JSON_LINES;
            default -> Layout.RAW;
        };
    }

    @Override
    public boolean isQuick(int bodyBytes) {
        boolean parses = template.parsesValues()
                || (layout != Layout.RAW && layout != Layout.LINES && layout != Layout.JSON_LINES);
        return !template.usesRegistry() && bodyBytes <= (parses ? JsonSlice.QUICK_BYTES_MAX : QUICK_BYTES_MAX);
    }

    @Override
    public void decode(Upload upload) throws IOException {
        boolean isText = layout == Layout.ARRAY
                || layout == Layout.EVENT_BATCH
                || (layout == Layout.RAW && template.encodesValues());
        ByteBuffer body = ByteBuffer.wrap(isText ? upload.text() : upload.body());
        switch (layout) {
            case RAW -> template.add(upload, null, body, List.of());
            case LINES, JSON_LINES, RECORDS -> addLines(upload);
            case ARRAY -> JsonSlice.of("body", body).forEachElement(element -> addElement(upload, element));
            case BINARY_EVENT -> {
                List<Header> headers = new ArrayList<>(contentType(http.header("Content-Type")));
                template.add(
                        upload,
                        CloudEventBinding.readBinary(http, headers),
                        body.hasRemaining() ? body : null,
                        headers);
            }
            case STRUCTURED_EVENT -> {
                boolean isJson = RecordIntake.mediaType(http).equals(CloudEventBinding.STRUCTURED_JSON);
                template.add(
                        upload,
                        isJson ? CloudEventBinding.keyOf(JsonSlice.of("body", body)) : null,
                        body,
                        contentType(http.header("Content-Type")));
            }
            case EVENT_BATCH ->
                JsonSlice.of("body", body)
                        .forEachElement(event -> template.add(
                                upload,
                                CloudEventBinding.keyOf(event),
                                ByteBuffer.wrap(event.compact()),
                                contentType(CloudEventBinding.STRUCTURED_JSON)));
        }
    }

    private static List<Header> contentType(@Nullable String type) {
        return type == null ? List.of() : List.of(new RecordHeader("content-type", Utils.utf8(type)));
    }

    /** As in {@code produce --format array}, a string loses its quotes, and null is a tombstone. */
    private void addElement(Upload upload, JsonSlice element) throws IOException {
        try {
            byte[] value = template.bytes(RecordPart.VALUE, element.isNull() ? null : element);
            template.add(upload, null, Utils.wrapNullable(value), List.of());
        } catch (RestException e) {
            throw new RestException(e.status(), "Element " + (upload.records().size() + 1) + ": " + e.getMessage());
        }
    }

    private void addLines(Upload upload) throws IOException {
        byte[] body = upload.text();
        ByteBuf search = Unpooled.wrappedBuffer(body); // compares eight bytes at a time
        int start = 0;
        for (int number = 1; start < body.length; number++) {
            int found = search.indexOf(start, body.length, (byte) '\n');
            int end = found < 0 ? body.length : found;
            int length = end - start - (end > start && body[end - 1] == '\r' ? 1 : 0);
            if (layout == Layout.LINES ? length > 0 : !isBlank(body, start, end)) {
                ByteBuffer line = ByteBuffer.wrap(body, start, length).slice();
                if (layout == Layout.JSON_LINES && number == 1 && (found < 0 || length == 1)) {
                    requireOneValue(line);
                }
                addLine(upload, number, line);
            }
            start = end + 1;
        }
    }

    private static boolean isBlank(byte[] body, int start, int end) {
        for (int i = start; i < end; i++) {
            if (body[i] != ' ' && body[i] != '\t' && body[i] != '\r') {
                return false;
            }
        }
        return true;
    }

    /** Notices NDJSON without its line breaks, and an indented document. Other lines are not parsed. */
    private static void requireOneValue(ByteBuffer firstLine) throws IOException {
        try {
            var _ = JsonSlice.of("line", firstLine);
        } catch (RestException _) {
            throw new RestException(
                    422,
                    "Line 1 is not one JSON value, as NDJSON needs. With curl, keep the line breaks with --data-binary."
                            + " For one document add format=raw, and for other text format=lines");
        }
    }

    private void addLine(Upload upload, int number, ByteBuffer line) throws IOException {
        try {
            if (layout != Layout.RECORDS) {
                template.add(upload, null, line, List.of());
            } else {
                addRecord(upload, JsonSlice.of("record", line));
            }
        } catch (RestException e) {
            throw new RestException(e.status(), "Line " + number + ": " + e.getMessage());
        }
    }

    private void addRecord(Upload upload, JsonSlice line) throws IOException {
        Map<String, JsonSlice> fields = line.fields("key", "value", "headers", "partition", "timestamp");
        if (!fields.containsKey("value")) {
            requireExplicitNull(line);
        }
        List<Header> headers = new ArrayList<>();
        JsonSlice given = fields.get("headers");
        if (given != null) {
            upload.useTreeOf(given.length());
            given.forEachField(
                    header -> headers.add(new RecordHeader(header.name(), header.isNull() ? null : header.content())));
        }
        JsonSlice time = fields.get("timestamp");
        template.add(
                upload,
                template.bytes(RecordPart.KEY, fields.get("key")),
                Utils.wrapNullable(template.bytes(RecordPart.VALUE, fields.get("value"))),
                headers,
                JsonSlice.intOr(fields.get("partition"), template.partition),
                time == null ? template.timestampMs : time.timeMs());
    }

    /** A forgotten value must not delete a key. */
    private static void requireExplicitNull(JsonSlice line) throws IOException {
        List<String> names = new ArrayList<>();
        line.forEachField(field -> names.add(field.name()));
        if (!names.contains("value")) {
            throw line.invalid("an object with a value. For a tombstone, set it to null");
        }
    }

    @Override
    public HttpAnswer answer(List<OutgoingRecord> stored) {
        return HttpAnswer.json(
                200,
                switch (layout) {
                    case RAW, BINARY_EVENT, STRUCTURED_EVENT ->
                        "{\"partition\":" + stored.getFirst().partition() + ",\"offset\":"
                                + stored.getFirst().offset() + '}';
                    case LINES, JSON_LINES, RECORDS, ARRAY, EVENT_BATCH -> summary(stored);
                });
    }

    private static String summary(List<OutgoingRecord> stored) {
        var json = new StringJoiner(",", "{\"count\":" + stored.size() + ",\"partitions\":[", "]}");
        stored.stream()
                .collect(Collectors.groupingBy(
                        OutgoingRecord::partition, TreeMap::new, Collectors.summarizingLong(OutgoingRecord::offset)))
                .forEach((partition, offsets) -> json.add(
                        "{\"partition\":" + partition + ",\"count\":" + offsets.getCount() + ",\"firstOffset\":"
                                + offsets.getMin() + ",\"lastOffset\":" + offsets.getMax() + '}'));
        return json.toString();
    }
}
