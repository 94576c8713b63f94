package io.millrace.broker.api.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.jspecify.annotations.Nullable;

/** Commits and fetches offsets of single partitions in any version. */
record OffsetClient(OffsetCommitHandler commitHandler, OffsetFetchHandler fetchHandler) {
    private static final int FIRST_VERSION_WITH_GROUPS = 8;
    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 10;

    Errors commit(int version, String group, String topic, int partition, long offset) throws Exception {
        return commit(version, group, new OffsetCommitRequestTopic().setName(topic), partition, offset);
    }

    Errors commitById(String group, Uuid topic, int partition, long offset) throws Exception {
        return commit(
                FIRST_VERSION_WITH_TOPIC_IDS,
                group,
                new OffsetCommitRequestTopic().setTopicId(topic),
                partition,
                offset);
    }

    private Errors commit(int version, String group, OffsetCommitRequestTopic topic, int partition, long offset)
            throws Exception {
        topic.setPartitions(List.of(new OffsetCommitRequestPartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset)
                .setCommittedMetadata("m")));
        OffsetCommitRequestData request =
                new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic));
        OffsetCommitResponseData response =
                encodable(version, TestCluster.send(commitHandler, version, request, OffsetCommitResponseData.class));
        return Errors.forCode(
                response.topics().getFirst().partitions().getFirst().errorCode());
    }

    long fetch(int version, String group, String topic, int partition) throws Exception {
        if (version < FIRST_VERSION_WITH_GROUPS) {
            return fetch(version, singleGroup(group).setTopics(List.of(topicRequest(topic, partition))))
                    .topics()
                    .getFirst()
                    .partitions()
                    .getFirst()
                    .committedOffset();
        }
        OffsetFetchRequestTopics topics = new OffsetFetchRequestTopics().setName(topic);
        return fetch(version, group, topics, partition).committedOffset();
    }

    OffsetFetchResponsePartitions fetchById(String group, Uuid topic, int partition) throws Exception {
        return fetch(FIRST_VERSION_WITH_TOPIC_IDS, group, new OffsetFetchRequestTopics().setTopicId(topic), partition);
    }

    /** Returns the topics with committed offsets of a group. */
    List<Uuid> fetchAllById(String group) throws Exception {
        return fetch(FIRST_VERSION_WITH_TOPIC_IDS, groups(group, null)).groups().getFirst().topics().stream()
                .map(OffsetFetchResponseTopics::topicId)
                .toList();
    }

    Errors groupError(int version, String group) throws Exception {
        if (version < FIRST_VERSION_WITH_GROUPS) {
            return Errors.forCode(
                    fetch(version, singleGroup(group).setTopics(null)).errorCode());
        }
        return Errors.forCode(
                fetch(version, groups(group, null)).groups().getFirst().errorCode());
    }

    Errors partitionErrorOfVersion1(String group, String topic, int partition) throws Exception {
        OffsetFetchRequestData request = singleGroup(group).setTopics(List.of(topicRequest(topic, partition)));
        return Errors.forCode(
                fetch(1, request).topics().getFirst().partitions().getFirst().errorCode());
    }

    private OffsetFetchResponsePartitions fetch(
            int version, String group, OffsetFetchRequestTopics topic, int partition) throws Exception {
        topic.setPartitionIndexes(List.of(partition));
        return fetch(version, groups(group, List.of(topic)))
                .groups()
                .getFirst()
                .topics()
                .getFirst()
                .partitions()
                .getFirst();
    }

    private OffsetFetchResponseData fetch(int version, OffsetFetchRequestData request) throws Exception {
        return encodable(version, TestCluster.send(fetchHandler, version, request, OffsetFetchResponseData.class));
    }

    private static OffsetFetchRequestData singleGroup(String group) {
        return new OffsetFetchRequestData().setGroupId(group);
    }

    private static OffsetFetchRequestTopic topicRequest(String topic, int partition) {
        return new OffsetFetchRequestTopic().setName(topic).setPartitionIndexes(List.of(partition));
    }

    private static OffsetFetchRequestData groups(String group, @Nullable List<OffsetFetchRequestTopics> topics) {
        return new OffsetFetchRequestData()
                .setGroups(
                        List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(topics)));
    }

    /** Also checks that the response can be encoded in this version. */
    private static <R extends ApiMessage> R encodable(int version, R response) {
        assertThat(MessageUtil.toByteBufferAccessor(response, (short) version)
                        .buffer()
                        .remaining())
                .isPositive();
        return response;
    }
}
