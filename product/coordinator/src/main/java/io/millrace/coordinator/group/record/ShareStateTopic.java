package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/**
 * The partitions of one topic that a share group reads, or has read. Their delivery state is in
 * {@code __share_group_state}.
 *
 * @param partitions sorted
 */
public record ShareStateTopic(Uuid id, String name, List<Integer> partitions) {
    public ShareStateTopic {
        partitions = List.copyOf(partitions);
    }

    /** Writes the three lists of {@link ShareGroupRecord.StatePartitions}. */
    static void writeAll(List<ShareStateTopic> topics, RecordFieldWriter out) {
        out.arraySize(0, true).list(topics, topic -> topic.write(out));
        out.arraySize(0, true).unsignedVarint(0);
    }

    private void write(RecordFieldWriter out) {
        out.uuid(id).string(name, true).list(partitions, out::int32).unsignedVarint(0);
    }

    static List<ShareStateTopic> readAll(RecordFieldReader in) {
        Supplier<ShareStateTopic> topic = () -> new ShareStateTopic(in.uuid(), in.string(true), in.list(in::int32));
        List<ShareStateTopic> topics = new ArrayList<>(in.structs(topic));
        topics.addAll(in.structs(topic));
        return List.copyOf(topics);
    }
}
