package io.millrace.insight.verdict;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.millrace.insight.lag.LeaderLogs.Range;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * The state and the members of a consumer, share or streams group.
 *
 * @param isStandalone whether its consumers assign partitions themselves and commit without joining, as those of Flink do
 */
public record GroupFacts(GroupType type, GroupState state, List<GroupMember> members, boolean isStandalone) {
    /**
     * @param partitions those that the user may describe
     * @param idle whether it is a consumer without any partition
     */
    public record GroupMember(
            String id,
            String client,
            String host,
            Collection<TopicPartition> partitions,
            @JsonIgnore boolean idle) {}

    /**
     * The position of the group in one partition.
     *
     * @param committed negative if there is none
     * @param next offset of the oldest unread record
     * @param lagMs age of that record; negative if it is not known
     * @param isUnchanged whether the group was observed for some time, and did not commit another offset
     */
    public record Progress(TopicPartition id, Range log, long committed, long next, long lagMs, boolean isUnchanged) {
        public boolean isBehind() {
            return next < log.end();
        }
    }

    public Map<TopicPartition, GroupMember> owners() {
        Map<TopicPartition, GroupMember> owners = new HashMap<>();
        members.forEach(member -> member.partitions().forEach(partition -> owners.put(partition, member)));
        return owners;
    }
}
