package io.millrace.queues.state;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import io.millrace.coordinator.share.Redrives;
import io.millrace.coordinator.share.StateBatch;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.utils.Utils;

/**
 * Encodes what Millrace adds to Kafka's share state, as one tagged field of a state and one of a batch. Records and requests use the same.
 *
 * <pre>
 *   state  int64 redrive epoch, compact array of: uuid topic ID, int32 partition, int64 offset
 *   batch  int64 start of the wait
 * </pre>
 */
public final class ShareStateTags {
    /** Far from Kafka's tags, and still one byte. */
    static final int TAG = 120;

    private ShareStateTags() {}

    static RecordFieldWriter encode(Redrives redrives) {
        RecordFieldWriter out = new RecordFieldWriter()
                .int64(redrives.epoch())
                .arraySize(redrives.positions().size(), true);
        redrives.positions()
                .forEach(position ->
                        out.uuid(position.topicId()).int32(position.partition()).int64(position.offset()));
        return out;
    }

    static Redrives decode(RecordFieldReader in) {
        return new Redrives(in.int64(), in.list(() -> new Redrives.Position(in.uuid(), in.int32(), in.int64())));
    }

    public static <T extends Message> T withRedrives(Redrives redrives, T state) {
        if (!redrives.equals(Redrives.NONE)) {
            state.unknownTaggedFields()
                    .add(new RawTaggedField(TAG, Utils.toArray(encode(redrives).done())));
        }
        return state;
    }

    public static <T extends Message> T withWaitStart(long timeMs, T batch) {
        if (timeMs != StateBatch.NO_TIME) {
            batch.unknownTaggedFields()
                    .add(new RawTaggedField(
                            TAG, ByteBuffer.allocate(Long.BYTES).putLong(timeMs).array()));
        }
        return batch;
    }

    public static Redrives redrives(Message state) {
        return field(state).map(ShareStateTags::decode).orElse(Redrives.NONE);
    }

    public static long waitStartMs(Message batch) {
        return field(batch).map(RecordFieldReader::int64).orElse(StateBatch.NO_TIME);
    }

    private static Optional<RecordFieldReader> field(Message message) {
        for (RawTaggedField field : message.unknownTaggedFields()) {
            if (field.tag() == TAG) {
                return Optional.of(new RecordFieldReader(ByteBuffer.wrap(field.data())));
            }
        }
        return Optional.empty();
    }
}
