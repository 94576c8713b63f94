package io.millrace.formats;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.millrace.formats.schema.BoundedJsonFactory;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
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

    /** Kafka Connect's StringConverter writes a key with fields in this way. */
    private static final ByteBuffer STRUCT_START = ByteBuffer.wrap(Utils.utf8("Struct{"));

    private static final Pattern ONE_FIELD_STRUCT = Pattern.compile("^Struct\\{[^=]+=([^=]*)}\\z");

    private static final long THREE_BYTE_NUMBERS = 1 << 24;

    private final List<ByteBuffer> texts;
    private final List<ByteBuffer> forms;
    private final boolean mayFitInThreeBytes;

    private KeySearch(String... wanted) {
        this.mayFitInThreeBytes = Stream.of(wanted).noneMatch(KeySearch::isLargeNumberOrUuid);
        this.texts = Stream.of(wanted)
                .flatMap(KeySearch::spellingsOf)
                .map(text -> ByteBuffer.wrap(Utils.utf8(text)))
                .distinct()
                .toList();
        this.forms = Stream.concat(
                        texts.stream(),
                        Stream.of(wanted).flatMap(KeySearch::binaryFormsOf).map(ByteBuffer::wrap))
                .distinct()
                .toList();
    }

    public static KeySearch exact(String key) {
        return new KeySearch(key);
    }

    /** Also finds the key without the space that was pasted around it, and a UUID in either case. */
    public static KeySearch typed(String key) {
        String text = TextSearch.withoutPadding(key);
        return UUID_TEXT.matcher(text).matches()
                ? new KeySearch(key, text, text.toLowerCase(Locale.ROOT), text.toUpperCase(Locale.ROOT))
                : new KeySearch(key, text);
    }

    private static Stream<String> spellingsOf(String text) {
        byte[] bytes = Utils.utf8(text);
        Optional<String> json = mayHaveContents(ByteBuffer.wrap(bytes), 0, bytes.length)
                ? JsonContent.readExact(bytes).flatMap(KeySearch::normalJson)
                : Optional.empty();
        return Stream.concat(Stream.of(text), json.stream());
    }

    private static Stream<byte[]> binaryFormsOf(String text) {
        List<byte[]> forms = new ArrayList<>();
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

    /** The bytes that a matching key, or one of its {@link #contents}, has. */
    public List<ByteBuffer> forms() {
        return forms;
    }

    /** The {@link #forms} that are not binary. Only these apply to decoded text: the bytes of "1234" are also the integer 825373492. */
    public List<ByteBuffer> texts() {
        return texts;
    }

    /** Compares a key as it is stored. */
    public boolean matches(@Nullable ByteBuffer key) {
        return key != null && (forms.contains(key) || matchesDecoded(key));
    }

    boolean matchesDecoded(ByteBuffer text) {
        return texts.contains(text) || !Collections.disjoint(texts, contents(text));
    }

    /** Returns false if a key within a buffer has no {@link #contents}. */
    public static boolean mayHaveContents(ByteBuffer bytes, int at, int length) {
        int spaces = 0;
        while (spaces < length && Character.isWhitespace(bytes.get(at + spaces))) {
            spaces++;
        }
        byte first = spaces == length ? 0 : bytes.get(at + spaces);
        return first == '"'
                || first == '{'
                || first == '['
                || (first == STRUCT_START.get(0)
                        && length > STRUCT_START.limit()
                        && bytes.slice(at, STRUCT_START.limit()).equals(STRUCT_START));
    }

    /** Returns the other texts that a key stands for: its JSON in one spelling, and the content of its quotes, envelope or only field. */
    public static List<ByteBuffer> contents(ByteBuffer key) {
        if (key.remaining() > DECODED_BYTES_MAX || !mayHaveContents(key, key.position(), key.remaining())) {
            return List.of();
        }
        byte[] bytes = Utils.toArray(key.duplicate());
        Stream<String> contents = bytes[0] == STRUCT_START.get(0)
                ? ONE_FIELD_STRUCT.matcher(Utils.utf8(bytes)).results().map(struct -> struct.group(1))
                : JsonContent.readExact(bytes).stream()
                        .flatMap(whole -> Stream.of(whole, unwrapped(whole)))
                        .distinct()
                        .flatMap(content -> content instanceof String || content instanceof Number
                                ? Stream.of(content.toString())
                                : normalJson(content).stream());
        return contents.map(text -> ByteBuffer.wrap(Utils.utf8(text))).toList();
    }

    private static Object unwrapped(Object json) {
        Object inner = json instanceof Map<?, ?> object
                        && (object.size() == 1 || object.keySet().equals(ENVELOPE))
                ? object.size() == 1 ? object.values().iterator().next() : object.get("payload")
                : null;
        return inner == null ? json : unwrapped(inner);
    }

    /** Writes an object or array without spaces, and with sorted fields. Empty for any other value. */
    private static Optional<String> normalJson(Object json) {
        try {
            return json instanceof Map || json instanceof List
                    ? Optional.of(NormalJson.WRITER.writeValueAsString(json))
                    : Optional.empty();
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("Cannot write a key as JSON", e);
        }
    }

    /** Loaded only when needed, because that slows down the start of a command. */
    private static final class NormalJson {
        static final ObjectWriter WRITER =
                new JsonMapper(new BoundedJsonFactory()).writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);
    }
}
