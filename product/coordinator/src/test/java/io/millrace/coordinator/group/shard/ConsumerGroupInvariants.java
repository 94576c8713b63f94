package io.millrace.coordinator.group.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.group.record.AssignedPartition;
import java.util.HashMap;
import java.util.Map;

/** The invariant of consumer groups, as their members see it: no partition has two owners in one epoch. */
final class ConsumerGroupInvariants {
    private record OwnedPartition(String group, AssignedPartition partition, int epoch) {}

    private final Map<OwnedPartition, String> owners = new HashMap<>();

    /**
     * A member consumes a partition.
     *
     * @param identity the instance ID of a static member, which may change its member ID; otherwise the member ID
     */
    void onConsume(String group, AssignedPartition partition, int epoch, String identity) {
        String owner = owners.putIfAbsent(new OwnedPartition(group, partition, epoch), identity);
        assertThat(owner == null ? identity : owner)
                .as("owner of %s in epoch %d of %s", partition, epoch, group)
                .isEqualTo(identity);
    }
}
