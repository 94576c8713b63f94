package io.millrace.queues.state;

import io.millrace.coordinator.CoordinatorShardFactory.KeyValue;
import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import io.millrace.coordinator.share.Redrives;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.StateBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A record of {@code __share_group_state}, in Kafka's format ShareSnapshot.
 *
 * <pre>
 *   key    int16 type 0, string group ID, uuid topic ID, int32 partition
 *   value  int16 version 0, int32 snapshot epoch, int32 state epoch, int32 leader epoch, int64 start offset,
 *          int64 create time, int64 write time, compact array of batches, tagged 0: int32 finished count
 *   batch  int64 first offset, int64 last offset, int8 delivery state, int16 delivery count, tagged fields
 * </pre>
 *
 * <p>Kafka also writes updates (type 1). Here every record has the whole state, so that compaction can remove the earlier
 * ones. {@link ShareStateTags} has further tagged fields.
 *
 * @param state null for a tombstone
 */
record ShareStateRecord(
        SharePartitionKey partition, @Nullable ShareState state) {
    private static final short SNAPSHOT = 0;

    KeyValue encode() {
        ByteBuffer key = new RecordFieldWriter()
                .int16(SNAPSHOT)
                .string(partition.groupId(), false)
                .uuid(partition.topicId())
                .int32(partition.partition())
                .done();
        return new KeyValue(key, state == null ? null : value(state));
    }

    private static ByteBuffer value(ShareState state) {
        RecordFieldWriter out = new RecordFieldWriter()
                .int16(0)
                .int32(state.snapshotEpoch())
                .int32(state.stateEpoch())
                .int32(state.leaderEpoch())
                .int64(state.startOffset())
                .int64(state.createdMs())
                .int64(state.writtenMs())
                .arraySize(state.batches().size(), true);
        state.batches().forEach(batch -> write(batch, out));
        boolean hasRedrives = !state.redrives().equals(Redrives.NONE);
        out.unsignedVarint(hasRedrives ? 2 : 1).tagged(0, new RecordFieldWriter().int32(state.finishedCount()));
        if (hasRedrives) {
            out.tagged(ShareStateTags.TAG, ShareStateTags.encode(state.redrives()));
        }
        return out.done();
    }

    private static void write(StateBatch batch, RecordFieldWriter out) {
        out.int64(batch.firstOffset())
                .int64(batch.lastOffset())
                .int8(batch.deliveryState())
                .int16(batch.deliveryCount());
        if (batch.waitStartMs() == StateBatch.NO_TIME) {
            out.unsignedVarint(0);
        } else {
            out.unsignedVarint(1)
                    .unsignedVarint(ShareStateTags.TAG)
                    .unsignedVarint(Long.BYTES)
                    .int64(batch.waitStartMs());
        }
    }

    /** Empty for a record type that this version does not know. */
    static Optional<ShareStateRecord> decode(ByteBuffer key, @Nullable ByteBuffer value) {
        RecordFieldReader in = new RecordFieldReader(key.duplicate());
        if (in.int16() != SNAPSHOT) {
            return Optional.empty();
        }
        SharePartitionKey partition = new SharePartitionKey(in.string(false), in.uuid(), in.int32());
        return Optional.of(new ShareStateRecord(
                partition, value == null ? null : readState(RecordFieldReader.ofVersion0(value, "share state"))));
    }

    private static ShareState readState(RecordFieldReader in) {
        int snapshotEpoch = in.int32();
        int stateEpoch = in.int32();
        int leaderEpoch = in.int32();
        long startOffset = in.int64();
        long createdMs = in.int64();
        long writtenMs = in.int64();
        List<StateBatch> batches = batches(in);
        AtomicInteger finishedCount = new AtomicInteger(-1);
        Redrives[] redrives = {Redrives.NONE};
        in.taggedFields(Map.of(
                0,
                () -> finishedCount.set(in.int32()),
                ShareStateTags.TAG,
                () -> redrives[0] = ShareStateTags.decode(in)));
        return new ShareState(
                snapshotEpoch,
                stateEpoch,
                leaderEpoch,
                startOffset,
                finishedCount.get(),
                createdMs,
                writtenMs,
                batches,
                redrives[0]);
    }

    private static List<StateBatch> batches(RecordFieldReader in) {
        return in.list(() -> new StateBatch(in.int64(), in.int64(), in.int8(), in.int16(), waitStartMs(in)));
    }

    private static long waitStartMs(RecordFieldReader in) {
        AtomicLong timeMs = new AtomicLong(StateBatch.NO_TIME);
        in.taggedField(ShareStateTags.TAG, () -> timeMs.set(in.int64()));
        return timeMs.get();
    }
}
