package io.millrace.coordinator.share;

import org.apache.kafka.common.Uuid;

/** A partition as one share group reads it: Kafka's share-partition. */
public record SharePartitionKey(String groupId, Uuid topicId, int partition) {
    /** The ID that selects the partition of {@code __share_group_state}, and the key of FindCoordinator. */
    public String coordinatorKey() {
        return groupId + ":" + topicId + ":" + partition;
    }

    @Override
    public String toString() {
        return coordinatorKey();
    }
}
