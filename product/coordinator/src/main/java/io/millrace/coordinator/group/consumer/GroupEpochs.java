package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.GroupEpochValue;

/**
 * The epochs of a consumer group (KIP-848).
 *
 * @param groupEpoch increases whenever members, subscriptions or topics change so that a new assignment is needed
 * @param metadataHash hash of the subscribed topics at the group epoch, see {@link ClusterTopics#hash}
 * @param assignmentEpoch the group epoch of the current target assignment; lower than the group epoch while a new
 *     assignment is due
 * @param assignmentTimestampMs time of that assignment, ms since the epoch
 */
public record GroupEpochs(int groupEpoch, long metadataHash, int assignmentEpoch, long assignmentTimestampMs) {
    static final GroupEpochs NONE = new GroupEpochs(0, 0, 0, 0);

    GroupEpochs with(GroupEpochValue value) {
        return new GroupEpochs(value.epoch(), value.metadataHash(), assignmentEpoch, assignmentTimestampMs);
    }

    GroupEpochs with(AssignmentEpochValue value) {
        return new GroupEpochs(groupEpoch, metadataHash, value.epoch(), value.timestampMs());
    }

    /** Whether the target assignment is for the current group epoch. */
    boolean isAssigned() {
        return assignmentEpoch >= groupEpoch;
    }
}
