package io.millrace.coordinator.share;

import io.millrace.coordinator.CoordinatorShardFactory.KeyValue;
import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A record of {@code __share_group_state}, in Kafka's formats ShareSnapshot (type 0) and ShareUpdate (type 1).
 *
 * <pre>
 *   key    int16 type, string group ID, uuid topic ID, int32 partition
 *   value  int16 version 0, int32 snapshot epoch, [int32 state epoch], int32 leader epoch, int64 start offset,
 *          [int64 create time, int64 write time], compact array of batches, tagged 0: int32 finished count
 *   batch  int64 first offset, int64 last offset, int8 delivery state, int16 delivery count, tagged fields
 * </pre>
 *
 * <p>An update has no fields in brackets. Only Kafka writes updates. Here every record is a snapshot, so that
 * compaction can remove the earlier ones. {@link ShareStateTags} has further tagged fields.
 */
sealed interface ShareStateRecord {
    short SNAPSHOT = 0;
    short UPDATE = 1;

    SharePartitionKey partition();

    /** @param state null for a tombstone */
    record Snapshot(SharePartitionKey partition, @Nullable ShareState state) implements ShareStateRecord {}

    /** Changes since the last snapshot. */
    record Update(
            SharePartitionKey partition, int leaderEpoch, long startOffset, int finishedCount, List<StateBatch> batches)
            implements ShareStateRecord {}

    static KeyValue encode(SharePartitionKey partition, @Nullable ShareState state) {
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
        short type = in.int16();
        if (type != SNAPSHOT && type != UPDATE) {
            return Optional.empty();
        }
        SharePartitionKey partition = new SharePartitionKey(in.string(false), in.uuid(), in.int32());
        if (value == null) {
            return type == SNAPSHOT ? Optional.of(new Snapshot(partition, null)) : Optional.empty();
        }
        RecordFieldReader fields = RecordFieldReader.ofVersion0(value, "share state");
        return Optional.of(type == SNAPSHOT ? snapshot(partition, fields) : update(partition, fields));
    }

    private static Snapshot snapshot(SharePartitionKey partition, RecordFieldReader in) {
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
        return new Snapshot(
                partition,
                new ShareState(
                        snapshotEpoch,
                        stateEpoch,
                        leaderEpoch,
                        startOffset,
                        finishedCount.get(),
                        createdMs,
                        writtenMs,
                        batches,
                        redrives[0]));
    }

    private static Update update(SharePartitionKey partition, RecordFieldReader in) {
        in.skip(Integer.BYTES);
        int leaderEpoch = in.int32();
        long startOffset = in.int64();
        List<StateBatch> batches = batches(in);
        return new Update(partition, leaderEpoch, startOffset, finishedCount(in), batches);
    }

    private static List<StateBatch> batches(RecordFieldReader in) {
        return in.list(() -> new StateBatch(in.int64(), in.int64(), in.int8(), in.int16(), waitStartMs(in)));
    }

    private static long waitStartMs(RecordFieldReader in) {
        AtomicLong timeMs = new AtomicLong(StateBatch.NO_TIME);
        in.taggedField(ShareStateTags.TAG, () -> timeMs.set(in.int64()));
        return timeMs.get();
    }

    private static int finishedCount(RecordFieldReader in) {
        AtomicInteger count = new AtomicInteger(-1);
        in.taggedField(0, () -> count.set(in.int32()));
        return count.get();
    }
}
