package io.millrace.rest.otlp;

import static io.millrace.rest.otlp.OtlpProtobuf.forEach;
import static io.millrace.rest.otlp.OtlpProtobuf.merged;
import static io.millrace.rest.otlp.OtlpProtobuf.parse;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.millrace.http.HttpAnswer;
import io.millrace.http.HttpCall;
import io.millrace.rest.RestException;
import io.millrace.rest.RestRoute;
import io.millrace.rest.produce.OutgoingRecord;
import io.millrace.rest.produce.RecordIntake;
import io.millrace.rest.produce.Upload;
import io.opentelemetry.proto.common.v1.InstrumentationScope;
import io.opentelemetry.proto.logs.v1.LogRecord;
import io.opentelemetry.proto.logs.v1.LogsData;
import io.opentelemetry.proto.logs.v1.ResourceLogs;
import io.opentelemetry.proto.logs.v1.ScopeLogs;
import io.opentelemetry.proto.resource.v1.Resource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.utils.Utils;

/** One export of logs. It parses one entry at a time, because a whole request can take 40 times its size. */
public record OtlpLogsRequest(boolean isProtobuf) implements RecordIntake.BodyFormat {
    private static final String PROTOBUF = "application/x-protobuf";
    private static final String JSON = "application/json";
    private static final String DEFAULT_TOPIC = "logs";

    /** Of {@code google.rpc.Status}. */
    private static final int MESSAGE_FIELD = 2;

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
                    return intake.serve(
                            call,
                            call.query().text("topic").orElse(DEFAULT_TOPIC),
                            new OtlpLogsRequest(type.equals(PROTOBUF)));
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
        if (logs.isEmpty() && !Utils.utf8(upload.body()).matches("(?s)[\\s{}]*|.*\"resource_?[lL]ogs\".*")) {
            throw new RestException(400, "The body lacks resourceLogs. Send other JSON to /v1/topics/TOPIC/records");
        }
    }

    private static void addResource(Upload upload, ByteString ofResource) throws IOException {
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
                upload.useTreeOf(sharedBytes + entry.size());
                LogRecord parsed = parse(LogRecord.parser(), LogRecord.getDescriptor(), entry);
                upload.add(new OutgoingRecord(
                        OutgoingRecord.ANY_PARTITION,
                        nowMs,
                        null,
                        ByteBuffer.wrap(LogEntryJson.of(parsed, resource, scope))));
            });
        });
    }

    @Override
    public HttpAnswer answer(List<OutgoingRecord> stored) {
        return isProtobuf ? new HttpAnswer(200, PROTOBUF, new byte[0]) : HttpAnswer.json(200, "{}");
    }
}
