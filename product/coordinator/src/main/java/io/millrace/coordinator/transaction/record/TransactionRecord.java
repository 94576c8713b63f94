package io.millrace.coordinator.transaction.record;

import io.millrace.coordinator.record.MalformedRecordException;
import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A record of {@code __transaction_state}: the state of one transactional id. Without a value it is a tombstone.
 *
 * <pre>
 *   key:  int16   version             0
 *         string  transactional id
 * </pre>
 */
public record TransactionRecord(
        String transactionalId, @Nullable TransactionValue value) {
    private static final short KEY_VERSION = 0;

    /**
     * Reads a record; empty for a record type that this version does not know.
     *
     * @throws MalformedRecordException if key or value do not have the format of their version
     */
    public static Optional<TransactionRecord> read(ByteBuffer key, @Nullable ByteBuffer value) {
        RecordFieldReader in = new RecordFieldReader(key.duplicate());
        if (in.int16() != KEY_VERSION) {
            return Optional.empty();
        }
        return Optional.of(new TransactionRecord(
                in.string(false), value == null ? null : TransactionValue.read(value.duplicate())));
    }

    public ByteBuffer writeKey() {
        return new RecordFieldWriter()
                .int16(KEY_VERSION)
                .string(transactionalId, false)
                .done();
    }

    /** Null for a tombstone. */
    public @Nullable ByteBuffer writeValue() {
        return value == null ? null : value.write();
    }
}
