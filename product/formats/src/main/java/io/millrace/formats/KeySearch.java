package io.millrace.formats;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Compares keys with a text. Serializers write the key 4711 as text, as a binary integer, as a JSON string, or as the only field of an
 * object, and the user does not know which. Safe for any thread.
 */
public final class KeySearch {
    /** Longer keys are compared only as bytes. */
    public static final int DECODED_BYTES_MAX = 4 << 10;

    private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    /** The fields of Kafka Connect's JsonConverter with schemas. */
    private static final Set<String> ENVELOPE = Set.of("schema", "payload");

    private static final long THREE_BYTE_NUMBERS = 1 << 24;

    private final List<ByteBuffer> forms;
    private final boolean mayFitInThreeBytes;

    private KeySearch(String... texts) {
        this.mayFitInThreeBytes = Stream.of(texts).noneMatch(KeySearch::isLargeNumberOrUuid);
        this.forms = Stream.of(texts)
                .flatMap(KeySearch::formsOf)
                .map(ByteBuffer::wrap)
                .distinct()
                .toList();
    }

    public static KeySearch exact(String key) {
        return new KeySearch(key);
    }

    /** Also finds the key without the space that was pasted around it. */
    public static KeySearch typed(String key) {
        return new KeySearch(key, TextSearch.withoutPadding(key));
    }

    private static Stream<byte[]> formsOf(String text) {
        List<byte[]> forms = new ArrayList<>(List.of(Utils.utf8(text)));
        Long number = Longs.tryParse(text);
        if (number != null && number.toString().equals(text)) {
            forms.add(Longs.toByteArray(number));
            if (number == number.intValue()) {
                forms.add(Ints.toByteArray(number.intValue()));
            }
        } else if (UUID_TEXT.matcher(text).matches()) {
            forms.add(HexFormat.of().parseHex(text.replace("-", "")));
        }
        return forms.stream();
    }

    private static boolean isLargeNumberOrUuid(String text) {
        Long number = Longs.tryParse(text);
        return number == null ? UUID_TEXT.matcher(text).matches() : Math.abs(number) >= THREE_BYTE_NUMBERS;
    }

    /** Whether some schema could decode three bytes to this key. */
    public boolean mayFitInThreeBytes() {
        return mayFitInThreeBytes;
    }

    /** The bytes that a matching key, or its {@link #content}, has. */
    public List<ByteBuffer> forms() {
        return forms;
    }

    public boolean matches(@Nullable ByteBuffer key) {
        if (key == null) {
            return false;
        }
        ByteBuffer content = content(key);
        return forms.contains(key) || (content != null && forms.contains(content));
    }

    /** Returns false if no key that starts with this byte has a {@link #content}. */
    public static boolean mayHaveContent(byte first) {
        return first == '"' || first == '{';
    }

    /** Returns the text of a JSON string, or of the only field of a JSON object. Null for any other key. */
    public static @Nullable ByteBuffer content(ByteBuffer key) {
        if (!key.hasRemaining() || key.remaining() > DECODED_BYTES_MAX || !mayHaveContent(key.get(key.position()))) {
            return null;
        }
        Object content = JsonContent.readExact(Utils.toArray(key.duplicate())).orElse(null);
        while (content instanceof Map<?, ?> object
                && (object.size() == 1 || object.keySet().equals(ENVELOPE))) {
            content = object.size() == 1 ? object.values().iterator().next() : object.get("payload");
        }
        return content instanceof String || content instanceof Number
                ? ByteBuffer.wrap(Utils.utf8(content.toString()))
                : null;
    }
}
