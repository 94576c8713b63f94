package io.millrace.rest.proxy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaEncoder;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.http.HttpAnswer;
import io.millrace.rest.QueryParameters;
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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** One produce request in version 2. Its content type names the format of all keys and values. */
public final class ProxyV2Request implements RecordIntake.BodyFormat {
    private static final String RESPONSE_TYPE = "application/vnd.kafka.v2+json";
    private static final Pattern REQUEST_TYPE = Pattern.compile("application/vnd\\.kafka\\.(\\w+)\\.v2\\+json");
    private static final int RESPONSE_BYTES_PER_RECORD = 200;

    private final RestCall call;
    private final SchemaEncoders schemas;
    private final int partition;
    private final EmbeddedFormat format;
    private @Nullable SchemaEncoder keys;
    private @Nullable SchemaEncoder values;

    private ProxyV2Request(RestCall call, SchemaEncoders schemas, int partition) {
        this.call = call;
        this.schemas = schemas;
        this.partition = partition;
        String type = RecordIntake.mediaType(call.http());
        Matcher named = REQUEST_TYPE.matcher(type);
        this.format = type.equals(RESPONSE_TYPE)
                ? EmbeddedFormat.BINARY
                : EmbeddedFormat.named(named.matches() ? named.group(1) : "")
                        .orElseThrow(() -> new RestException(
                                415,
                                "The content type '" + type
                                        + "' is not supported. Use application/vnd.kafka.json.v2+json, or binary,"
                                        + " avro, jsonschema or protobuf in the place of json"));
    }

    public static List<RestRoute> routes(RecordIntake intake, SchemaEncoders schemas) {
        return List.of(
                route(
                        "/topics/{topic}",
                        intake,
                        call -> new ProxyV2Request(call, schemas, OutgoingRecord.ANY_PARTITION)),
                route(
                        "/topics/{topic}/partitions/{partition}",
                        intake,
                        call -> new ProxyV2Request(call, schemas, partitionInPath(call))));
    }

    private static RestRoute route(String path, RecordIntake intake, Function<RestCall, ProxyV2Request> request) {
        return new RestRoute(
                "POST",
                path,
                Set.of(),
                call -> intake.serve(call, call.http().parameter("topic"), request.apply(call)),
                (_, failure) -> error(failure));
    }

    private static int partitionInPath(RestCall call) {
        String text = call.http().parameter("partition");
        if (!text.matches("\\d{1,9}")) {
            throw QueryParameters.invalid("partition", text, "a number");
        }
        return Integer.parseInt(text);
    }

    private static HttpAnswer error(RestException failure) {
        int code = switch (failure.status()) {
            case 401, 403, 404 -> failure.status() * 100 + (failure.isUnknownPartition() ? 2 : 1);
            default -> failure.status();
        };
        var json = JsonNodeFactory.instance.objectNode().put("error_code", code).put("message", failure.getMessage());
        return new HttpAnswer(failure.status(), RESPONSE_TYPE, Utils.utf8(json.toString()));
    }

    @Override
    public boolean isQuick(int bodyBytes) {
        return format.schemaType == null && bodyBytes <= JsonSlice.QUICK_BYTES_MAX;
    }

    @Override
    public void decode(Upload upload) throws IOException {
        JsonSlice body = JsonSlice.of("body", ByteBuffer.wrap(upload.text()));
        var request = body.fields("records", "key_schema", "key_schema_id", "value_schema", "value_schema_id");
        JsonSlice records = request.get("records");
        if (records == null) {
            throw body.invalid("an object with the array 'records'");
        }
        keys = encoder(request, "key");
        values = encoder(request, "value");
        long nowMs = System.currentTimeMillis();
        records.forEachElement(entry -> {
            var fields = entry.fields("key", "value", "partition");
            upload.use(RESPONSE_BYTES_PER_RECORD);
            upload.add(new OutgoingRecord(
                    partition >= 0 ? partition : JsonSlice.intOr(fields.get("partition"), partition),
                    nowMs,
                    format.encodeKey(upload, fields.get("key"), keys),
                    Utils.wrapNullable(format.encode(upload, fields.get("value"), values))));
        });
    }

    private @Nullable SchemaEncoder encoder(Map<String, JsonSlice> request, String part) throws IOException {
        JsonSlice text = request.get(part + "_schema");
        JsonSlice id = request.get(part + "_schema_id");
        if (format.schemaType == null || (text == null && id == null)) {
            return null;
        }
        return schemas.find(
                call,
                new SchemaEncoders.Choice(
                        call.http().parameter("topic") + '-' + part,
                        RegistryClient.LATEST,
                        JsonSlice.intOr(id, SchemaEncoders.NO_ID),
                        text == null || id != null ? null : new SchemaSource(format.schemaType, text.text()),
                        null));
    }

    @Override
    public HttpAnswer answer(List<OutgoingRecord> stored) {
        var json = new StringJoiner(
                ",", "{\"offsets\":[", "],\"key_schema_id\":" + id(keys) + ",\"value_schema_id\":" + id(values) + '}');
        stored.forEach(each -> json.add("{\"partition\":" + each.partition() + ",\"offset\":" + each.offset()
                + ",\"error_code\":null,\"error\":null}"));
        return new HttpAnswer(200, RESPONSE_TYPE, Utils.utf8(json.toString()));
    }

    private static String id(@Nullable SchemaEncoder encoder) {
        return encoder == null ? "null" : Integer.toString(encoder.version().id());
    }
}
