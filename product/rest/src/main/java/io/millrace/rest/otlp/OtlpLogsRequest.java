package io.millrace.rest.otlp;

import static io.millrace.rest.otlp.OtlpProtobuf.forEach;
import static io.millrace.rest.otlp.OtlpProtobuf.merged;
import static io.millrace.rest.otlp.OtlpProtobuf.parse;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.millrace.http.HttpAnswer;
import io.millrace.http.HttpCall;
import io.millrace.rest.RestException;
import io.millrace.rest.RestRoute;
import io.millrace.rest.SizeLimits;
import io.millrace.rest.produce.OutgoingRecord;
import io.millrace.rest.produce.RecordIntake;
import io.millrace.rest.produce.Upload;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsPartialSuccess;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceResponse;
import io.opentelemetry.proto.common.v1.InstrumentationScope;
import io.opentelemetry.proto.logs.v1.LogRecord;
import io.opentelemetry.proto.logs.v1.LogsData;
import io.opentelemetry.proto.logs.v1.ResourceLogs;
import io.opentelemetry.proto.logs.v1.ScopeLogs;
import io.opentelemetry.proto.resource.v1.Resource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.utils.Utils;

/**
 * One export of logs. It parses one entry at a time, because a whole request can take 40 times its size. Exporters drop all entries of a refused
 * request, so entries that are too large or too deep are left out and reported as a partial success.
 */
public final class OtlpLogsRequest implements RecordIntake.BodyFormat {
    private static final String PROTOBUF = "application/x-protobuf";
    private static final String JSON = "application/json";
    private static final String DEFAULT_TOPIC = "logs";

    /** If memory is short for a smaller entry, the request as a whole is too large. */
    private static final int LARGE_ENTRY_BYTES = 64 << 10;

    /** Of {@code google.rpc.Status}. */
    private static final int MESSAGE_FIELD = 2;

    private final boolean isProtobuf;
    private final String topic;
    private final SizeLimits limits;
    private int rejected;
    private String firstRejection = "";

    public OtlpLogsRequest(boolean isProtobuf, String topic, SizeLimits limits) {
        this.isProtobuf = isProtobuf;
        this.topic = topic;
        this.limits = limits;
    }

    public static RestRoute route(RecordIntake intake) {
        return new RestRoute(
                "POST",
                "/v1/logs",
                Set.of("topic"),
                call -> {
                    String type = RecordIntake.mediaType(call.http());
                    if (!type.equals(PROTOBUF) && !type.equals(JSON)) {
                        throw new RestException(
                                415,
                                "The content type '" + type + "' is not supported. Use " + PROTOBUF + " or " + JSON);
                    }
                    String topic = call.query().text("topic").orElse(DEFAULT_TOPIC);
                    SizeLimits limits =
                            SizeLimits.of(call.sources().topicSettings().apply(topic));
                    return intake.serve(call, topic, new OtlpLogsRequest(type.equals(PROTOBUF), topic, limits));
                },
                OtlpLogsRequest::error);
    }

    /** OTLP demands a status message in the encoding of the request. */
    private static HttpAnswer error(HttpCall call, RestException failure) {
        String message = failure.getMessage();
        if (!RecordIntake.mediaType(call).equals(PROTOBUF)) {
            return HttpAnswer.json(
                    failure.status(),
                    JsonNodeFactory.instance
                            .objectNode()
                            .put("error", message)
                            .put("message", message)
                            .toString());
        }
        var text = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFromUtf8(message))
                .build();
        return new HttpAnswer(
                failure.status(),
                PROTOBUF,
                UnknownFieldSet.newBuilder()
                        .addField(MESSAGE_FIELD, text)
                        .build()
                        .toByteArray());
    }

    /** Each entry repeats its resource, so a small body can be much work. */
    @Override
    public boolean isQuick(int bodyBytes) {
        return false;
    }

    @Override
    public void decode(Upload upload) throws IOException {

        ByteString logs = UnsafeByteOperations.unsafeWrap(isProtobuf ? upload.body() : OtlpJson.toProtobuf(upload));
        try {
            forEach(logs, LogsData.RESOURCE_LOGS_FIELD_NUMBER, ofResource -> addResource(upload, ofResource));
        } catch (InvalidProtocolBufferException e) {
            throw new RestException(400, "The body is not an ExportLogsServiceRequest: " + e.getMessage());
        }
        if (rejected > 0 && upload.records().isEmpty()) {
            throw new RestException(413, firstRejection + ". Nothing is stored");
        }
        if (logs.isEmpty() && !Utils.utf8(upload.body()).matches("(?s)[\\s{}]*|.*\"resource_?[lL]ogs\".*")) {
            throw new RestException(400, "The body lacks resourceLogs. Send other JSON to /v1/topics/TOPIC/records");
        }
    }

    private void addResource(Upload upload, ByteString ofResource) throws IOException {
        ByteString resourceBytes = merged(ofResource, ResourceLogs.RESOURCE_FIELD_NUMBER);
        upload.useTreeOf(resourceBytes.size());
        Resource resource = parse(Resource.parser(), Resource.getDescriptor(), resourceBytes);
        long nowMs = System.currentTimeMillis();
        forEach(ofResource, ResourceLogs.SCOPE_LOGS_FIELD_NUMBER, ofScope -> {
            ByteString scopeBytes = merged(ofScope, ScopeLogs.SCOPE_FIELD_NUMBER);
            int sharedBytes = resourceBytes.size() + scopeBytes.size();
            upload.useTreeOf(sharedBytes);
            InstrumentationScope scope =
                    parse(InstrumentationScope.parser(), InstrumentationScope.getDescriptor(), scopeBytes);
            forEach(ofScope, ScopeLogs.LOG_RECORDS_FIELD_NUMBER, entry -> {
                if (admits(upload, sharedBytes + entry.size())) {
                    LogRecord parsed;
                    try {
                        parsed = parse(LogRecord.parser(), LogRecord.getDescriptor(), entry);
                    } catch (OtlpProtobuf.TooManyLevelsException _) {
                        reject(
                                upload,
                                "is nested too deeply: it has more than " + OtlpProtobuf.DEPTH_MAX
                                        + " levels of messages");
                        return;
                    }
                    ByteBuffer value = ByteBuffer.wrap(LogEntryJson.of(parsed, resource, scope));
                    var outgoing = new OutgoingRecord(OutgoingRecord.ANY_PARTITION, nowMs, null, value);
                    limits.problem(outgoing.bytes(), topic)
                            .ifPresentOrElse(problem -> reject(upload, problem), () -> upload.add(outgoing));
                }
            });
        });
    }

    /** Reserves the memory to parse an entry, or rejects it. Its JSON is longer than its Protobuf. */
    private boolean admits(Upload upload, int bytes) {
        Optional<String> problem = limits.problem(bytes, topic);
        if (problem.isPresent()) {
            reject(upload, problem.get());
            return false;
        }
        if (bytes > LARGE_ENTRY_BYTES && !upload.hasRoomForTreeOf(bytes)) {
            reject(upload, "has " + bytes + " bytes, which is too much for the heap of the broker");
            return false;
        }
        upload.useTreeOf(bytes);
        return true;
    }

    private void reject(Upload upload, String problem) {
        if (rejected++ == 0) {
            firstRejection = "Entry " + (upload.records().size() + 1) + ' ' + problem;
        }
    }

    @Override
    public HttpAnswer answer(List<OutgoingRecord> stored) {
        if (rejected == 0) {
            return isProtobuf ? new HttpAnswer(200, PROTOBUF, new byte[0]) : HttpAnswer.json(200, "{}");
        }
        String message =
                firstRejection + ". " + stored.size() + " of the " + (stored.size() + rejected) + " entries are stored";
        if (isProtobuf) {
            var partial = ExportLogsPartialSuccess.newBuilder()
                    .setRejectedLogRecords(rejected)
                    .setErrorMessage(message);
            return new HttpAnswer(
                    200,
                    PROTOBUF,
                    ExportLogsServiceResponse.newBuilder()
                            .setPartialSuccess(partial)
                            .build()
                            .toByteArray());
        }
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.putObject("partialSuccess")
                .put("rejectedLogRecords", Integer.toString(rejected))
                .put("errorMessage", message);
        return HttpAnswer.json(200, json.toString());
    }
}
