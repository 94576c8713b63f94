package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.CoordinatorShard;
import io.millrace.coordinator.CoordinatorShardFactory;
import io.millrace.coordinator.EncodedRecord;
import io.millrace.coordinator.UndoLog;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.state.GroupShardChange;
import io.millrace.protocol.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Gives tests access to the shard that was created last, and with it to its state. */
public final class InspectableShardFactory implements CoordinatorShardFactory<GroupShardCommand, GroupShardChange> {
    private final GroupCoordinatorShardFactory factory;
    private GroupCoordinatorShard latest;

    public InspectableShardFactory(GroupConfig config, GroupContextSource contextSource) {
        factory = new GroupCoordinatorShardFactory(config, contextSource);
        latest = factory.create(0, new UndoLog());
    }

    public GroupCoordinatorShard latest() {
        return latest;
    }

    @Override
    public String name() {
        return factory.name();
    }

    @Override
    public CoordinatorShard<GroupShardCommand, GroupShardChange> create(int shard, UndoLog undo) {
        latest = factory.create(shard, undo);
        return latest;
    }

    @Override
    public GroupShardCommand loadedCommand() {
        return factory.loadedCommand();
    }

    @Override
    public Optional<? extends EncodedRecord> encode(GroupShardChange change) {
        return factory.encode(change);
    }

    @Override
    public Optional<GroupShardChange> decode(ByteBuffer key, @Nullable ByteBuffer value) {
        return factory.decode(key, value);
    }

    @Override
    public GroupShardChange inTransaction(GroupShardChange change, long producerId, short producerEpoch) {
        return factory.inTransaction(change, producerId, producerEpoch);
    }

    @Override
    public Optional<GroupShardChange> transactionEnded(long producerId, short producerEpoch, TransactionMarker marker) {
        return factory.transactionEnded(producerId, producerEpoch, marker);
    }
}
