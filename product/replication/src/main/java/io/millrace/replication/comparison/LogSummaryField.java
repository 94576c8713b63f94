package io.millrace.replication.comparison;

import io.millrace.storage.LogSnapshot.EpochStart;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/**
 * Tagged field (KIP-482) with a {@link LogSummary}. A follower adds it to a partition of its fetches until the leader accepts its
 * position. Brokers that do not know the tag skip it. Big-endian.
 *
 * <pre>
 *  0  8  deleted offset
 *  8  8  committed offset
 * 16  8  end
 * 24  8  promised end
 * 32  8  end of the damage
 * 40     leader epochs: 4 epoch, 8 offset of its first record
 * </pre>
 */
public final class LogSummaryField {
    private static final int TAG = 10_020;
    private static final int FIXED_BYTES = 40;
    private static final int EPOCH_BYTES = 12;

    private LogSummaryField() {}

    public static void add(FetchPartition partition, LogSummary log) {
        ByteBuffer out = ByteBuffer.allocate(
                        FIXED_BYTES + EPOCH_BYTES * log.epochs().size())
                .putLong(log.deletedOffset())
                .putLong(log.committed())
                .putLong(log.end())
                .putLong(log.promisedEnd())
                .putLong(log.damagedEnd());
        log.epochs().forEach(start -> out.putInt(start.leaderEpoch()).putLong(start.startOffset()));
        partition.unknownTaggedFields().add(new RawTaggedField(TAG, out.array()));
    }

    /** Returns null if the request has no such field. */
    public static @Nullable LogSummary read(FetchPartition partition) {
        for (RawTaggedField field : partition.unknownTaggedFields()) {
            if (field.tag() == TAG && field.size() >= FIXED_BYTES) {
                ByteBuffer in = ByteBuffer.wrap(field.data());
                return new LogSummary(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), epochs(in));
            }
        }
        return null;
    }

    private static List<EpochStart> epochs(ByteBuffer in) {
        List<EpochStart> epochs = new ArrayList<>();
        while (in.remaining() >= EPOCH_BYTES && epochs.size() < LogSummary.EPOCHS_MAX) {
            epochs.add(new EpochStart(in.getInt(), in.getLong()));
        }
        return epochs;
    }
}
