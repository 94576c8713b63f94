package io.millrace.rest;

import com.google.common.base.Utf8;
import com.google.common.primitives.Longs;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** The query of a URL. Its methods throw a {@link RestException} for invalid input. */
public final class QueryParameters {
    private static final Pattern ZONE_OFFSET = Pattern.compile("(:\\d\\d(?:\\.\\d{1,9})?) (\\d\\d:?\\d\\d)$");

    private final Map<String, List<byte[]>> values = new HashMap<>();

    /** @param encoded with valid escapes; null without a query */
    public QueryParameters(@Nullable String encoded, Set<String> known) {
        for (String pair : encoded == null ? new String[0] : encoded.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            if (known.contains(parts[0])) {
                String bytes = URLDecoder.decode(parts.length == 1 ? "" : parts[1], StandardCharsets.ISO_8859_1);
                values.computeIfAbsent(parts[0], _ -> new ArrayList<>(1))
                        .add(bytes.getBytes(StandardCharsets.ISO_8859_1));
            } else if (!pair.isEmpty()) {
                throw new RestException(
                        400,
                        "Unknown query parameter '" + parts[0] + "'. This request takes "
                                + (known.isEmpty() ? "none" : String.join(", ", new TreeSet<>(known)))
                                + ". Within a value, write & as %26");
            }
        }
    }

    /** The values of a parameter that may be repeated. */
    public List<String> all(String name) {
        return allBytes(name).stream().map(value -> utf8(name, value)).toList();
    }

    public List<byte[]> allBytes(String name) {
        return values.getOrDefault(name, List.of());
    }

    public Optional<byte[]> bytes(String name) {
        List<byte[]> given = allBytes(name);
        if (given.size() > 1) {
            throw new RestException(400, "The query parameter " + name + " is repeated. Give it once");
        }
        return given.isEmpty() ? Optional.empty() : Optional.of(given.getFirst());
    }

    public Optional<String> text(String name) {
        return bytes(name).map(value -> utf8(name, value));
    }

    /** Restores the plus sign of a zone offset, which arrives as a space unless the client has escaped it. */
    public Optional<String> time(String name) {
        return text(name).map(text -> ZONE_OFFSET.matcher(text).replaceFirst("$1+$2"));
    }

    /** Refuses invalid bytes, because a filter or name with replacement characters would mean something else. */
    public static String utf8(String name, byte[] value) {
        if (!Utf8.isWellFormed(value)) {
            throw invalid(name, Utils.utf8(value), "text in UTF-8");
        }
        return Utils.utf8(value);
    }

    public static RestException invalid(String name, String value, String expected) {
        return new RestException(400, "Invalid value '" + value + "' for " + name + ": use " + expected);
    }

    public Optional<Long> number(String name, long min, long max) {
        return text(name).map(text -> {
            Long number = Longs.tryParse(text);
            if (number == null || number < min || number > max) {
                throw invalid(name, text, "a number from " + min + " to " + max);
            }
            return number;
        });
    }
}
