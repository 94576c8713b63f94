package io.millrace.coordinator.group.assign;

import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * Distributes partitions evenly and moves as few as possible. If all members have the same subscription, their
 * partition counts differ by at most one. Between equally loaded members, it prefers one in a rack of the partition.
 */
final class UniformAssignor implements Assignor {
    @Override
    public String name() {
        return "uniform";
    }

    @Override
    public Map<String, Set<AssignedPartition>> assign(GroupSpec group) {
        Set<Set<Uuid>> subscriptions = new HashSet<>();
        group.members().values().forEach(member -> subscriptions.add(member.topics()));
        return subscriptions.size() <= 1
                ? new HomogeneousUniform(group).assign()
                : new HeterogeneousUniform(group).assign();
    }
}
