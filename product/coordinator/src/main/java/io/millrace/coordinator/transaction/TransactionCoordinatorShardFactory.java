package io.millrace.coordinator.transaction;

import io.millrace.coordinator.CoordinatorShardFactory;
import io.millrace.coordinator.UndoLog;
import io.millrace.coordinator.transaction.TransactionShardChange.Logged;
import io.millrace.coordinator.transaction.TransactionShardChange.Removed;
import io.millrace.coordinator.transaction.record.TransactionRecord;
import io.millrace.coordinator.transaction.record.TransactionStatus;
import io.millrace.coordinator.transaction.record.TransactionValue;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Creates the shards of the transaction coordinator, and encodes and decodes the records of {@code __transaction_state}. */
record TransactionCoordinatorShardFactory(TransactionConfig config, OutcomeListener listener)
        implements CoordinatorShardFactory<TransactionShardCommand, TransactionShardChange> {

    /** Notified when the outcome of a transaction is committed, so that its partitions get their markers. */
    interface OutcomeListener {
        void onOutcome(int shard, Transaction transaction);
    }

    @Override
    public String name() {
        return "__transaction_state";
    }

    @Override
    public TransactionCoordinatorShard create(int shard, UndoLog undo) {
        return new TransactionCoordinatorShard(config, undo, transaction -> listener.onOutcome(shard, transaction));
    }

    @Override
    public TransactionShardCommand loadedCommand() {
        return new TransactionShardCommand.Loaded();
    }

    @Override
    public Optional<KeyValue> encode(TransactionShardChange change) {
        return switch (change) {
            case Logged logged -> Optional.of(encode(logged.transaction().toRecord()));
            case Removed removed -> Optional.of(encode(new TransactionRecord(removed.id(), null)));
            case TransactionShardChange.InMemory inMemory -> Optional.empty();
        };
    }

    private static KeyValue encode(TransactionRecord record) {
        return new KeyValue(record.writeKey(), record.writeValue());
    }

    @Override
    public Optional<TransactionShardChange> decode(ByteBuffer key, @Nullable ByteBuffer value) {
        return TransactionRecord.read(key, value).map(TransactionCoordinatorShardFactory::change);
    }

    private static TransactionShardChange change(TransactionRecord record) {
        String id = record.transactionalId();
        TransactionValue value = record.value();
        return value == null || value.status() == TransactionStatus.DEAD
                ? new Removed(id)
                : new Logged(Transaction.fromRecord(id, value));
    }
}
