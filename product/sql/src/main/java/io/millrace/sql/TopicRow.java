package io.millrace.sql;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.duckdb.DuckDBColumnType;
import org.duckdb.DuckDBWritableVector;
import org.jspecify.annotations.Nullable;

/**
 * A record with the JSON of its key and value, as far as the query uses them.
 *
 * @param skipped it cannot be decoded. It still replaces older records of its key
 */
record TopicRow(
        ConsumerRecord<byte[], byte[]> record,
        @Nullable String key,
        @Nullable String value,
        boolean skipped) {
    private static final int REPLACEMENT_CHARACTER = 0xFFFD;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /** The columns of {@link TopicFunction}. */
    enum Column {
        RECORD_TOPIC(DuckDBColumnType.VARCHAR),
        RECORD_OFFSET(DuckDBColumnType.BIGINT),
        RECORD_PARTITION(DuckDBColumnType.INTEGER),
        TIME_MS(DuckDBColumnType.BIGINT),
        DELETED(DuckDBColumnType.BOOLEAN),
        KEY_JSON(DuckDBColumnType.VARCHAR),
        VALUE_JSON(DuckDBColumnType.VARCHAR),
        HEADERS_JSON(DuckDBColumnType.VARCHAR),
        KEY_TEXT(DuckDBColumnType.VARCHAR),
        VALUE_TEXT(DuckDBColumnType.VARCHAR),
        KEY_BYTES(DuckDBColumnType.VARCHAR);

        final DuckDBColumnType type;

        Column(DuckDBColumnType type) {
            this.type = type;
        }
    }

    /** Sets each string by itself. With the driver's {@code setStrings}, the text of all rows stays on the heap while the query runs. */
    static void write(List<TopicRow> rows, Column column, DuckDBWritableVector vector) {

        for (int i = 0; i < rows.size(); i++) {
            TopicRow row = rows.get(i);
            switch (column) {
                case RECORD_OFFSET -> vector.setLong(i, row.record.offset());
                case RECORD_PARTITION -> vector.setInt(i, row.record.partition());
                case TIME_MS -> vector.setLong(i, row.record.timestamp());
                case DELETED -> vector.setBoolean(i, row.skipped || row.record.value() == null);
                default -> vector.setString(i, row.text(column));
            }
        }
    }

    @Nullable
    String text(Column column) {
        return switch (column) {
            case RECORD_TOPIC -> record.topic();
            case KEY_JSON -> key;
            case VALUE_JSON -> value;
            case KEY_TEXT -> utf8(record.key());
            case VALUE_TEXT -> utf8(record.value());
            case KEY_BYTES -> record.key() == null ? null : new String(record.key(), StandardCharsets.ISO_8859_1);
            default -> headers();
        };
    }

    private String headers() {
        ObjectNode headers = JsonNodeFactory.instance.objectNode();
        record.headers().forEach(header -> headers.put(header.key(), utf8(header.value())));
        return headers.isEmpty() ? "{}" : headers.toString();
    }

    /** A byte that is not part of a character becomes an escape with its two hex digits. So different bytes stay different, and the text around them can be searched. */
    private static @Nullable String utf8(byte @Nullable [] bytes) {
        if (bytes == null) {
            return null;
        }
        String lenient = new String(bytes, StandardCharsets.UTF_8);
        if (lenient.indexOf(REPLACEMENT_CHARACTER) < 0) {
            return lenient;
        }
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer piece = CharBuffer.allocate(bytes.length);
        var text = new StringBuilder();
        while (in.hasRemaining()) {
            boolean isInvalid = decoder.decode(in, piece.clear(), true).isError();
            text.append(piece.flip());
            if (isInvalid) {
                HEX.toHexDigits(text.append("\\x"), in.get());
            }
        }
        return text.toString();
    }
}
