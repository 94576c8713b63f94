package io.millrace.broker.api.groups;

import java.util.List;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;

/**
 * Converts OffsetFetch requests before version 8, which are for a single group, to the form of later versions, and the
 * response back.
 */
record LegacyOffsetFetch(short version, OffsetFetchRequestData request) {
    static final long NO_OFFSET = -1;

    private static final short FIRST_VERSION_WITH_GROUP_ERROR = 2;

    OffsetFetchRequestGroup group() {
        List<OffsetFetchRequestTopic> topics = request.topics();
        return new OffsetFetchRequestGroup()
                .setGroupId(request.groupId())
                .setTopics(
                        topics == null
                                ? null
                                : topics.stream().map(LegacyOffsetFetch::topic).toList());
    }

    private static OffsetFetchRequestTopics topic(OffsetFetchRequestTopic topic) {
        return new OffsetFetchRequestTopics().setName(topic.name()).setPartitionIndexes(topic.partitionIndexes());
    }

    OffsetFetchResponseData response(OffsetFetchResponseGroup group) {
        if (group.errorCode() == Errors.NONE.code()) {
            return new OffsetFetchResponseData()
                    .setTopics(group.topics().stream()
                            .map(LegacyOffsetFetch::topic)
                            .toList());
        }
        return version >= FIRST_VERSION_WITH_GROUP_ERROR
                ? new OffsetFetchResponseData().setErrorCode(group.errorCode())
                : new OffsetFetchResponseData().setTopics(errorTopics(group.errorCode()));
    }

    private static OffsetFetchResponseTopic topic(OffsetFetchResponseTopics topic) {
        return new OffsetFetchResponseTopic()
                .setName(topic.name())
                .setPartitions(topic.partitions().stream()
                        .map(LegacyOffsetFetch::partition)
                        .toList());
    }

    private static OffsetFetchResponsePartition partition(OffsetFetchResponsePartitions partition) {
        return new OffsetFetchResponsePartition()
                .setPartitionIndex(partition.partitionIndex())
                .setCommittedOffset(partition.committedOffset())
                .setCommittedLeaderEpoch(partition.committedLeaderEpoch())
                .setMetadata(partition.metadata())
                .setErrorCode(partition.errorCode());
    }

    /** Version 1 has no error field for the group, so the error is reported for each partition. */
    private List<OffsetFetchResponseTopic> errorTopics(short error) {
        List<OffsetFetchRequestTopic> topics = request.topics() == null ? List.of() : request.topics();
        return topics.stream()
                .map(topic -> new OffsetFetchResponseTopic()
                        .setName(topic.name())
                        .setPartitions(topic.partitionIndexes().stream()
                                .map(index -> new OffsetFetchResponsePartition()
                                        .setPartitionIndex(index)
                                        .setCommittedOffset(NO_OFFSET)
                                        .setMetadata("")
                                        .setErrorCode(error))
                                .toList()))
                .toList();
    }
}
