package io.millrace.rest.send;

import com.google.common.base.Utf8;
import io.millrace.http.HttpCall;
import io.millrace.rest.RestException;
import io.millrace.rest.produce.JsonSlice;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/** Maps CloudEvents 1.0 from their HTTP binding to their Kafka binding. An event keeps its content mode. */
final class CloudEventBinding {
    static final String STRUCTURED = "application/cloudevents";
    static final String STRUCTURED_JSON = STRUCTURED + "+json";
    static final String BATCH_JSON = STRUCTURED + "-batch+json";

    private static final String PREFIX = "ce-";
    private static final String KEY = "partitionkey";
    private static final List<String> REQUIRED = List.of("specversion", "id", "source", "type");
    private static final List<String> READ =
            Stream.concat(REQUIRED.stream(), Stream.of(KEY)).toList();
    private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{2})");

    private CloudEventBinding() {}

    /** The headers that answer the validation request of a webhook; empty for another request. */
    static Map<String, String> consent(HttpCall call) {
        String sender = call.header("WebHook-Request-Origin");
        return sender == null ? Map.of() : Map.of("WebHook-Allowed-Origin", sender, "WebHook-Allowed-Rate", "*");
    }

    static boolean isBinary(HttpCall call) {
        return call.header("ce-specversion") != null;
    }

    /** Adds the attributes of an event in binary mode to the headers, and returns its key. */
    static byte @Nullable [] readBinary(HttpCall call, List<Header> headers) {
        Map<String, byte[]> attributes = new LinkedHashMap<>();
        for (Map.Entry<String, String> header : call.headers()) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            if (name.startsWith(PREFIX)) {
                attributes.put(name.substring(PREFIX.length()), decode(header.getValue()));
            }
        }
        requireAttributes(attributes.keySet());
        attributes.forEach((name, value) -> headers.add(new RecordHeader("ce_" + name, value)));
        return attributes.get(KEY);
    }

    /** Checks an event in structured mode, and returns its key. */
    static byte @Nullable [] keyOf(JsonSlice event) throws IOException {
        Map<String, JsonSlice> attributes = event.select(READ);
        requireAttributes(attributes.keySet());
        JsonSlice key = attributes.get(KEY);
        return key == null ? null : key.content();
    }

    private static void requireAttributes(Set<String> present) {
        for (String name : REQUIRED) {
            if (!present.contains(name)) {
                throw new RestException(422, "The CloudEvent lacks the attribute " + name);
            }
        }
    }

    /** Some libraries do not encode values, so a percent sign without digits stays, and Latin-1 is converted to UTF-8. */
    private static byte[] decode(String value) {
        boolean isQuoted = value.length() > 1 && value.startsWith("\"") && value.endsWith("\"");
        String unquoted = isQuoted ? value.substring(1, value.length() - 1).replaceAll("\\\\(.)", "$1") : value;
        String text = ESCAPE.matcher(unquoted)
                .replaceAll(escape ->
                        Matcher.quoteReplacement(Character.toString(HexFormat.fromHexDigits(escape.group(1)))));
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        return Utf8.isWellFormed(bytes) ? bytes : text.getBytes(StandardCharsets.UTF_8);
    }
}
