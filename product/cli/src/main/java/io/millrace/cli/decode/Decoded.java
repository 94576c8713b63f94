package io.millrace.cli.decode;

import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/**
 * The key and value of a record for output. Each is a map of fields, or a buffer with the bytes if it was not decoded.
 *
 * @param note why the record could not be decoded, null if it could or need not be
 */
public record Decoded(
        @Nullable Object key,
        @Nullable Object value,
        @Nullable String note) {
    static Decoded of(Object key, @Nullable Object value) {
        return new Decoded(key, value, null);
    }

    static Decoded raw(Record record) {
        return new Decoded(record.key(), record.value(), null);
    }

    static Decoded raw(Record record, String note) {
        return new Decoded(record.key(), record.value(), note);
    }
}
