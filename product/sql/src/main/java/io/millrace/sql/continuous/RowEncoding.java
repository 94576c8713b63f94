package io.millrace.sql.continuous;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.sql.QueryException;
import io.millrace.sql.ResultColumn;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/** Converts the columns of a result into the key, the value and the headers of a record. */
final class RowEncoding {
    static final String KEY = "key";
    static final String VALUE = "value";
    static final String HEADERS = "headers";

    private static final JsonMapper JSON = new JsonMapper();

    private RowEncoding() {}

    /** Removes the column with this name, and returns the expression for its text. Bytes become base64, as everywhere in results. */
    static String take(List<ResultColumn> columns, String name) {
        Optional<ResultColumn> found = columns.stream()
                .filter(column -> column.name().equalsIgnoreCase(name))
                .findFirst();
        found.ifPresent(columns::remove);
        return found.map(ResultColumn::asText).orElse("NULL");
    }

    static byte @Nullable [] bytes(@Nullable String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns true for null, and for a JSON object whose fields are null at every depth. */
    static boolean hasOnlyNulls(@Nullable String value) {
        try {
            return value == null || (value.startsWith("{") && hasOnlyNulls(JSON.readTree(value)));
        } catch (JsonProcessingException plainText) {
            return false;
        }
    }

    private static boolean hasOnlyNulls(JsonNode node) {
        return node.isNull() || (node.isObject() && node.valueStream().allMatch(RowEncoding::hasOnlyNulls));
    }

    static List<Header> headers(@Nullable String json) {
        if (json == null) {
            return List.of();
        }
        try {
            List<Header> headers = new ArrayList<>();
            JSON.readValue(json, ObjectNode.class)
                    .forEachEntry((name, value) -> headers.add(new RecordHeader(
                            name,
                            value.isNull() ? null : bytes(value.isTextual() ? value.asText() : value.toString()))));
            return headers;
        } catch (JsonProcessingException e) {
            throw QueryException.failed("The column headers must be a STRUCT or a MAP, such as {source: 'shop'}.", e);
        }
    }
}
