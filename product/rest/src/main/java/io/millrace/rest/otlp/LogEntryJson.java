package io.millrace.rest.otlp;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.InstrumentationScope;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.logs.v1.LogRecord;
import io.opentelemetry.proto.resource.v1.Resource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/** Writes a log entry as plain JSON: attributes are objects, times are ISO 8601, and fields without a value are left out. */
final class LogEntryJson {
    /** Writes emoji without escapes, so that a search in the text finds them. */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .build();

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private LogEntryJson() {}

    static byte[] of(LogRecord entry, Resource resource, InstrumentationScope scope) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = FACTORY.createGenerator(bytes)) {
            json.writeStartObject();
            time(
                    json,
                    "time",
                    entry.getTimeUnixNano() == 0 ? entry.getObservedTimeUnixNano() : entry.getTimeUnixNano());
            time(json, "observedTime", entry.getObservedTimeUnixNano());
            text(json, "severityText", entry.getSeverityText());
            number(json, "severityNumber", entry.getSeverityNumberValue());
            text(json, "eventName", entry.getEventName());
            if (entry.hasBody()) {
                json.writeFieldName("body");
                value(json, entry.getBody());
            }
            json.writeFieldName("attributes");
            object(json, entry.getAttributesList());
            number(json, "droppedAttributesCount", entry.getDroppedAttributesCount());
            text(json, "traceId", HexFormat.of().formatHex(entry.getTraceId().toByteArray()));
            text(json, "spanId", HexFormat.of().formatHex(entry.getSpanId().toByteArray()));
            number(json, "flags", entry.getFlags());
            json.writeFieldName("resource");
            object(json, resource.getAttributesList());
            json.writeObjectFieldStart("scope");
            text(json, "name", scope.getName());
            text(json, "version", scope.getVersion());
            if (scope.getAttributesCount() > 0) {
                json.writeFieldName("attributes");
                object(json, scope.getAttributesList());
            }
            json.writeEndObject();
            json.writeEndObject();
        }
        return bytes.toByteArray();
    }

    private static void time(JsonGenerator json, String name, long nanos) throws IOException {
        if (nanos != 0) {
            text(
                    json,
                    name,
                    Instant.ofEpochSecond(
                                    Long.divideUnsigned(nanos, NANOS_PER_SECOND),
                                    Long.remainderUnsigned(nanos, NANOS_PER_SECOND))
                            .toString());
        }
    }

    private static void text(JsonGenerator json, String name, String text) throws IOException {
        if (!text.isEmpty()) {
            json.writeStringField(name, text);
        }
    }

    private static void number(JsonGenerator json, String name, int number) throws IOException {
        if (number != 0) {
            json.writeNumberField(name, Integer.toUnsignedLong(number));
        }
    }

    private static void object(JsonGenerator json, List<KeyValue> attributes) throws IOException {
        json.writeStartObject();
        for (KeyValue attribute : attributes) {
            json.writeFieldName(attribute.getKey());
            value(json, attribute.getValue());
        }
        json.writeEndObject();
    }

    private static void value(JsonGenerator json, AnyValue value) throws IOException {
        switch (value.getValueCase()) {
            case STRING_VALUE -> json.writeString(value.getStringValue());
            case BOOL_VALUE -> json.writeBoolean(value.getBoolValue());
            case INT_VALUE -> json.writeNumber(value.getIntValue());
            case DOUBLE_VALUE -> json.writeNumber(value.getDoubleValue());
            case BYTES_VALUE -> json.writeBinary(value.getBytesValue().toByteArray());
            case KVLIST_VALUE -> object(json, value.getKvlistValue().getValuesList());
            // Only profiles have a table of strings. For logs, OTLP says to treat an index into it as absent.
            case VALUE_NOT_SET, STRING_VALUE_STRINDEX -> json.writeNull();
            case ARRAY_VALUE -> {
                json.writeStartArray();
                for (AnyValue element : value.getArrayValue().getValuesList()) {
                    value(json, element);
                }
                json.writeEndArray();
            }
        }
    }
}
