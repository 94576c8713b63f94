package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.record.StreamsTask;
import io.millrace.coordinator.group.record.StreamsTopology;
import java.util.Collection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/** Checks whether a member of a streams group may commit or fetch offsets. */
public final class StreamsOffsetValidation {
    private StreamsOffsetValidation() {}

    /**
     * Checks an offset commit. A request with an earlier member epoch is accepted for tasks that the member has had
     * since that epoch, because no other member can have processed them in the meantime.
     *
     * @param memberId empty if the request names no member
     * @param epoch member epoch; negative if the request names no member, which is valid while the group has none
     * @return NONE, UNKNOWN_MEMBER_ID or STALE_MEMBER_EPOCH
     */
    public static Errors validateCommit(
            StreamsGroupState group, String memberId, int epoch, Collection<TopicPartition> partitions) {
        if (epoch < 0 && group.isEmpty()) {
            return Errors.NONE;
        }
        StreamsMember member = group.members().get(memberId);
        if (member == null) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        boolean isValid = epoch == member.epoch()
                || (epoch < member.epoch()
                        && partitions.stream().allMatch(partition -> hasSince(group, member, epoch, partition)));
        return isValid ? Errors.NONE : Errors.STALE_MEMBER_EPOCH;
    }

    private static boolean hasSince(
            StreamsGroupState group, StreamsMember member, int epoch, TopicPartition partition) {
        StreamsTopology topology = group.topology();
        return topology != null
                && topology.subtopologies().stream()
                        .filter(subtopology -> subtopology.inputs().anyMatch(partition.topic()::equals))
                        .map(subtopology -> member.assignment()
                                .activeSince()
                                .get(new StreamsTask(subtopology.id(), partition.partition())))
                        .anyMatch(since -> since != null && since <= epoch);
    }

    /** Checks an offset fetch. A request that names no member is always accepted. */
    public static Errors validateFetch(StreamsGroupState group, String memberId, int epoch) {
        if (memberId.isEmpty() && epoch < 0) {
            return Errors.NONE;
        }
        StreamsMember member = group.members().get(memberId);
        if (member == null) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        return epoch == member.epoch() ? Errors.NONE : Errors.STALE_MEMBER_EPOCH;
    }
}
