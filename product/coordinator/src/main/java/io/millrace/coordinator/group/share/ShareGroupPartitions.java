package io.millrace.coordinator.group.share;

import io.millrace.coordinator.group.record.ShareStateTopic;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * The partitions of a share group that have delivery state.
 *
 * @param error NONE; GROUP_ID_NOT_FOUND if there is no such share group; or an error of the coordinator
 * @param hasMembers whether the state must not be changed by others now
 */
public record ShareGroupPartitions(Errors error, boolean hasMembers, List<ShareStateTopic> topics) {
    public ShareGroupPartitions {
        topics = List.copyOf(topics);
    }

    public static ShareGroupPartitions failed(Errors error) {
        return new ShareGroupPartitions(error, false, List.of());
    }
}
