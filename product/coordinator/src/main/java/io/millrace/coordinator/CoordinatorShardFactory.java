package io.millrace.coordinator;

import io.millrace.protocol.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Creates the shards of one kind of coordinator, and encodes and decodes their records. Safe for any thread. */
public interface CoordinatorShardFactory<C, R> {
    /** Name of the internal topic, for log messages. */
    String name();

    /** Creates an empty shard whose state is in maps of this undo log. */
    CoordinatorShard<C, R> create(int shard, UndoLog undo);

    /** The first command after a shard was loaded. It sets the timers of the loaded state. */
    C loadedCommand();

    /**
     * The log record of a change; empty for a change that is not persisted. All changes of an atomic result belong to the same transaction,
     * or none does.
     */
    Optional<? extends EncodedRecord> encode(R change);

    /**
     * The change that a record stands for; empty for a record type that this version does not know.
     *
     * @throws RuntimeException for a malformed record, which prevents the shard from being loaded
     */
    Optional<R> decode(ByteBuffer key, @Nullable ByteBuffer value);

    /** Converts a decoded change whose record belongs to a producer's transaction. */
    default R inTransaction(R change, long producerId, short producerEpoch) {
        return change;
    }

    /** The change for the end of a producer's transaction; empty if it changes nothing. */
    default Optional<R> transactionEnded(long producerId, short producerEpoch, TransactionMarker marker) {
        return Optional.empty();
    }

    /** Key and value of a record; a null value makes it a tombstone. */
    record KeyValue(ByteBuffer key, @Nullable ByteBuffer value) implements EncodedRecord {}
}
