package io.millrace.coordinator.group.record;

import java.util.List;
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
}
