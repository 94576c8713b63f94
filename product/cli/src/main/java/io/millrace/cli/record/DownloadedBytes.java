package io.millrace.cli.record;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.cli.input.JsonItems;
import io.millrace.cli.input.RecordFormatException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Reads a key or value as a download of the console has it.
 *
 * <pre>
 * {"size": 2, "cut": false, "format": "text", "text": "hi"}
 * {"size": 2, "cut": false, "format": "Protobuf", "decoded": "...", "hex": "0801"}    "decoded" is optional
 * </pre>
 *
 * The console's API can also send {@code decodedCut}, {@code schema} and {@code problem}.
 */
final class DownloadedBytes {
    static final String COPY_INSTEAD =
            "Copy this record with 'millrace replay TOPIC --into TOPIC' or 'millrace consume --json'";

    private static final Set<String> REQUIRED_FIELDS = Set.of("size", "cut", "format");

    private DownloadedBytes() {}

    /**
     * Returns the original bytes, or the object itself if it has other fields.
     *
     * @param name of the part of the record, for errors
     * @throws RecordFormatException if the object does not have all of the original bytes
     */
    static byte[] read(JsonFactory factory, byte[] object, String name) throws IOException {
        Map<String, String> fields = new HashMap<>();
        try (JsonParser json = factory.createParser(object)) {
            json.nextToken();
            for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
                if (!hasType(field, json.nextToken())) {
                    return object;
                }
                if (json.currentToken() != JsonToken.VALUE_NULL) {
                    fields.put(field, json.getText());
                }
            }
        }
        if (!fields.keySet().containsAll(REQUIRED_FIELDS)) {
            return object;
        }
        String size = Objects.requireNonNull(fields.get("size"));
        if (Boolean.parseBoolean(fields.get("cut"))) {
            throw new RecordFormatException(
                    "the download has only the start of " + name + ", which has " + size + " bytes. " + COPY_INSTEAD);
        }
        String text = fields.get("text");
        if ((text == null) != fields.containsKey("hex")) {
            throw new RecordFormatException(
                    name + " must have either 'text' or 'hex', as in a download of the console");
        }
        byte[] bytes = text == null
                ? hex(Objects.requireNonNull(fields.get("hex")), name)
                : JsonItems.storable(text).getBytes(StandardCharsets.UTF_8);
        if (!size.equals(Integer.toString(bytes.length))) {
            throw new RecordFormatException(name + " has " + bytes.length + " bytes, but its 'size' is " + size
                    + ". If you have edited it, correct 'size' or replace the object with a string");
        }
        return bytes;
    }

    private static boolean hasType(String field, JsonToken token) {
        return switch (field) {
            case "size" -> token == JsonToken.VALUE_NUMBER_INT;
            case "cut", "decodedCut" -> token.isBoolean();
            case "format", "text", "hex", "decoded", "schema", "problem" ->
                token == JsonToken.VALUE_STRING || token == JsonToken.VALUE_NULL;
            default -> false;
        };
    }

    private static byte[] hex(String digits, String name) {
        try {
            return HexFormat.of().parseHex(digits);
        } catch (IllegalArgumentException e) {
            throw new RecordFormatException("'hex' of " + name + " is invalid: " + e.getMessage());
        }
    }
}
