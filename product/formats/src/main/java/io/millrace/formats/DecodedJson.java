package io.millrace.formats;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.millrace.formats.schema.BoundedJsonFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * The JSON text of a decoded key or value, or its start. The text can be many times as long as the bytes, because it repeats field names.
 *
 * @param cut whether the text is incomplete
 */
public record DecodedJson(String text, boolean cut) {
    /** A decimal with a larger scale keeps its exponent. */
    private static final int PLAIN_SCALE_MAX = 100;

    /** Bytes are base64, as the form for new records reads them. */
    private static final JsonMapper BY_SCHEMA = JsonMapper.builder(new BoundedJsonFactory())
            .addModule(new SimpleModule().addSerializer(BigDecimal.class, new JsonSerializer<>() {
                @Override
                public void serialize(BigDecimal value, JsonGenerator json, SerializerProvider provider)
                        throws IOException {
                    boolean isShort = value.scale() >= 0 && value.scale() <= PLAIN_SCALE_MAX;
                    json.writeNumber(isShort ? value.toPlainString() : value.toString());
                }
            }))
            .build();

    /** Bytes in a guessed format may be anything, so they are hex. */
    private static final JsonMapper GUESSED = JsonMapper.builder(new BoundedJsonFactory())
            .addModule(new SimpleModule().addSerializer(byte[].class, new JsonSerializer<>() {
                @Override
                public void serialize(byte[] bytes, JsonGenerator json, SerializerProvider provider)
                        throws IOException {
                    json.writeString("0x" + HexFormat.of().formatHex(bytes));
                }
            }))
            .build();

    /** @param bytes those that were decoded */
    public static DecodedJson of(DecodedBytes decoded, ByteBuffer bytes, int charactersMax) {
        LimitedWriter text = new LimitedWriter(charactersMax);
        try (JsonGenerator json = (decoded.schemaId() == null ? GUESSED : BY_SCHEMA).createGenerator(text)) {
            decoded.writeContent(bytes, json);
        } catch (IOException e) {
            if (!text.full) {
                throw new UncheckedIOException("Cannot write JSON", e);
            }
        }
        return new DecodedJson(text.written.toString(), text.full);
    }

    /** Fails at its limit, which ends the work of the generator. */
    private static final class LimitedWriter extends Writer {
        private final StringBuilder written = new StringBuilder();
        private final int limit;
        private boolean full;

        LimitedWriter(int limit) {
            this.limit = limit;
        }

        @Override
        public void write(char[] characters, int start, int length) throws IOException {
            int room = limit - written.length();
            written.append(characters, start, Math.min(length, room));
            if (length > room) {
                full = true;
                throw new IOException("The text is longer than " + limit + " characters");
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
