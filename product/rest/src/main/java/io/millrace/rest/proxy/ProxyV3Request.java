package io.millrace.rest.proxy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaEncoder;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.registry.VersionedSchema;
import io.millrace.formats.schema.SchemaType;
import io.millrace.http.HttpAnswer;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import io.millrace.rest.RestRoute;
import io.millrace.rest.produce.JsonSlice;
import io.millrace.rest.produce.OutgoingRecord;
import io.millrace.rest.produce.RecordIntake;
import io.millrace.rest.produce.SchemaEncoders;
import io.millrace.rest.produce.Upload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** One produce request in version 3: JSON objects that follow each other. The reports leave after the last record, so that the status covers all. */
public final class ProxyV3Request implements RecordIntake.BodyFormat {
    private static final int RESPONSE_BYTES_PER_RECORD = 1_000;
    private static final Data ABSENT = new Data(null, null);

    private final RestCall call;
    private final SchemaEncoders schemas;
    private final String topic;
    private final List<Data> keys = new ArrayList<>();
    private final List<Data> values = new ArrayList<>();

    /** A key or value, and its part of the report. */
    private record Data(
            @Nullable ByteBuffer bytes, @Nullable String report) {}

    private ProxyV3Request(RestCall call, SchemaEncoders schemas) {
        this.call = call;
        this.schemas = schemas;
        this.topic = call.http().parameter("topic");
    }

    /** Accepts any cluster id, as Confluent's own proxy does. */
    public static RestRoute route(RecordIntake intake, SchemaEncoders schemas) {
        return new RestRoute(
                "POST",
                "/v3/clusters/{cluster}/topics/{topic}/records",
                Set.of(),
                call -> intake.serve(call, call.http().parameter("topic"), new ProxyV3Request(call, schemas)),
                (_, failure) -> HttpAnswer.json(
                        failure.status(),
                        JsonNodeFactory.instance
                                .objectNode()
                                .put("error_code", failure.status())
                                .put("message", failure.getMessage())
                                .toString()));
    }

    /** Any record can name a schema. */
    @Override
    public boolean isQuick(int bodyBytes) {
        return false;
    }

    @Override
    public void decode(Upload upload) throws IOException {
        JsonSlice.forEachIn("record", ByteBuffer.wrap(upload.text()), entry -> {
            var fields = entry.fields("partition_id", "headers", "key", "value", "timestamp");
            upload.use(RESPONSE_BYTES_PER_RECORD);
            keys.add(data(upload, fields.get("key")));
            values.add(data(upload, fields.get("value")));
            JsonSlice time = fields.get("timestamp");
            upload.add(new OutgoingRecord(
                    JsonSlice.intOr(fields.get("partition_id"), OutgoingRecord.ANY_PARTITION),
                    time == null ? System.currentTimeMillis() : time.timeMs(),
                    Utils.toNullableArray(keys.getLast().bytes()),
                    values.getLast().bytes(),
                    headers(upload, fields.get("headers"))));
        });
        if (values.isEmpty()) {
            throw new RestException(422, "The body has no record");
        }
    }

    private static Header[] headers(Upload upload, @Nullable JsonSlice array) throws IOException {
        List<Header> headers = new ArrayList<>();
        if (array != null) {
            upload.useTreeOf(array.length());
            array.forEachElement(header -> {
                var fields = header.fields("name", "value");
                JsonSlice name = fields.get("name");
                if (name == null) {
                    throw header.invalid("an object with a name");
                }
                headers.add(
                        new RecordHeader(name.text(), EmbeddedFormat.BINARY.encode(upload, fields.get("value"), null)));
            });
        }
        return headers.toArray(Header[]::new);
    }

    private Data data(Upload upload, @Nullable JsonSlice part) throws IOException {
        if (part == null) {
            return ABSENT;
        }
        var fields = part.fields(
                "type", "data", "subject", "subject_name_strategy", "schema_id", "schema_version", "schema");
        JsonSlice type = fields.get("type");
        EmbeddedFormat format = type == null
                ? null
                : EmbeddedFormat.named(type.text())
                        .orElseThrow(() -> type.invalid("one of " + List.of(EmbeddedFormat.values())));
        ObjectNode report = JsonNodeFactory.instance.objectNode();
        SchemaEncoder encoder = null;
        if (format == null || format.schemaType != null) {
            encoder = schemas.find(call, choice(part.name(), fields, format == null ? null : format.schemaType));
            format = Objects.requireNonNullElse(format, EmbeddedFormat.of(encoder));
            VersionedSchema schema = encoder.version();
            report.put("subject", schema.subject()).put("schema_id", schema.id());
            if (schema.version() > 0) {
                report.put("schema_version", schema.version());
            }
        } else if (!Set.of("type", "data").containsAll(fields.keySet())) {
            throw part.invalid("without subject and schema if its type is " + format);
        }
        byte[] bytes = part.name().equals("key")
                ? format.encodeKey(upload, fields.get("data"), encoder)
                : format.encode(upload, fields.get("data"), encoder);
        return new Data(
                Utils.wrapNullable(bytes),
                report.put("type", format.name())
                        .put("size", bytes == null ? 0 : bytes.length)
                        .toString());
    }

    private SchemaEncoders.Choice choice(String part, Map<String, JsonSlice> fields, @Nullable SchemaType type)
            throws IOException {
        JsonSlice subject = fields.get("subject");
        JsonSlice strategy = fields.get("subject_name_strategy");
        JsonSlice text = fields.get("schema");
        int id = JsonSlice.intOr(fields.get("schema_id"), SchemaEncoders.NO_ID);
        if (strategy != null
                && subject == null
                && id == SchemaEncoders.NO_ID
                && !strategy.text().equals("TOPIC_NAME")) {
            throw strategy.invalid("TOPIC_NAME. For other strategies, give subject or schema_id");
        }
        SchemaSource source = null;
        if (text != null) {
            if (type == null || id != SchemaEncoders.NO_ID) {
                throw text.invalid("given with type, and without schema_id");
            }
            source = new SchemaSource(type, text.text());
        }
        return new SchemaEncoders.Choice(
                subject == null ? topic + '-' + part : subject.text(),
                JsonSlice.intOr(fields.get("schema_version"), RegistryClient.LATEST),
                id,
                source,
                null);
    }

    @Override
    public HttpAnswer answer(List<OutgoingRecord> stored) {
        String start = "{\"error_code\":200,\"cluster_id\":\"" + call.image().clusterId() + "\",\"topic_name\":\""
                + topic + "\",\"partition_id\":";
        var reports = new StringJoiner("\r\n");
        for (int i = 0; i < stored.size(); i++) {
            OutgoingRecord each = stored.get(i);
            reports.add(start + each.partition() + ",\"offset\":" + each.offset() + ",\"timestamp\":\""
                    + Instant.ofEpochMilli(each.timestampMs()) + '"' + field("key", keys.get(i))
                    + field("value", values.get(i)) + '}');
        }
        return HttpAnswer.json(200, reports.toString());
    }

    private static String field(String name, Data data) {
        return data.report() == null ? "" : ",\"" + name + "\":" + data.report();
    }
}
