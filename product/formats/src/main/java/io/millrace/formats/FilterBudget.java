package io.millrace.formats;

import dev.cel.common.values.CelByteString;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;

/** Limits the time and memory that a filter uses for one record: each intermediate result is charged with its size. */
final class FilterBudget {
    private static final long BASE = 4_000_000;
    private static final long PER_RECORD_BYTE = 16;
    private static final long LARGEST = 64_000_000;
    private static final long PER_VALUE = 4;

    private final RecordFields fields;
    private long left;

    FilterBudget(RecordFields fields) {
        this.fields = fields;
        ByteBuffer value = fields.value();
        this.left = Math.min(LARGEST, BASE + PER_RECORD_BYTE * (value == null ? 0 : value.remaining()));
    }

    void charge(Object result) {
        left -= PER_VALUE;
        switch (result) {
            case String text -> left -= text.length();
            case CelByteString bytes -> left -= bytes.size();
            case Collection<?> list -> list.forEach(this::charge);
            case Map<?, ?> map -> map.values().forEach(this::charge);
            default -> {}
        }
        requireNotExceeded();
    }

    void requireNotExceeded() {
        if (left < 0) {
            throw new IllegalArgumentException(
                    "The filter needs too much work for the record at offset " + fields.offset() + " of partition "
                            + fields.partition() + ". Use fewer nested loops and concatenations");
        }
    }
}
