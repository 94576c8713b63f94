package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.CoordinatorShardFactory;
import io.millrace.coordinator.CoordinatorShardFactory.KeyValue;
import io.millrace.coordinator.EncodedRecord;
import io.millrace.coordinator.UndoLog;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.state.GroupShardChange;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.TransactionVerificationState;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Creates the shards of the group coordinator, and converts their changes to records and back. */
record GroupCoordinatorShardFactory(GroupConfig config, GroupContextSource contextSource)
        implements CoordinatorShardFactory<GroupShardCommand, GroupShardChange> {

    @Override
    public String name() {
        return "__consumer_offsets";
    }

    @Override
    public GroupCoordinatorShard create(int shard, UndoLog undo) {
        return new GroupCoordinatorShard(config, undo, contextSource);
    }

    @Override
    public GroupShardCommand loadedCommand() {
        return new GroupShardCommand.Loaded();
    }

    @Override
    public Optional<? extends EncodedRecord> encode(GroupShardChange change) {
        return switch (change) {
            case GroupShardChange.InMemory inMemory -> Optional.empty();
            case GroupShardChange.Logged logged -> Optional.of(write(logged.record()));
            case GroupShardChange.TransactionalOffset transactional ->
                Optional.of(new EncodedRecord.InTransaction(
                        write(transactional.offset()),
                        transactional.producerId(),
                        transactional.producerEpoch(),
                        transactional.verification()));
            case GroupShardChange.TransactionEnded ended -> Optional.of(ended.end());
        };
    }

    private static KeyValue write(GroupRecord record) {
        return new KeyValue(record.writeKey(), record.writeValue());
    }

    @Override
    public Optional<GroupShardChange> decode(ByteBuffer key, @Nullable ByteBuffer value) {
        return GroupRecord.read(key, value).map(GroupShardChange.Logged::new);
    }

    @Override
    public GroupShardChange inTransaction(GroupShardChange change, long producerId, short producerEpoch) {
        return change instanceof GroupShardChange.Logged(GroupRecord.CommittedOffset offset)
                ? new GroupShardChange.TransactionalOffset(offset, producerId, producerEpoch, null)
                : change;
    }

    @Override
    public Optional<GroupShardChange> transactionEnded(long producerId, short producerEpoch, TransactionMarker marker) {
        return Optional.of(new GroupShardChange.TransactionEnded(new EncodedRecord.EndOfTransaction(
                producerId, producerEpoch, marker, TransactionVerificationState.NONE)));
    }
}
