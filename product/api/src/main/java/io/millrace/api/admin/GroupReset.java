package io.millrace.api.admin;

import io.millrace.protocol.operation.OperationType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;

/** The request to set the offsets of a consumer group that has no members. */
public record GroupReset(String group, List<Offset> offsets) {
    public static final OperationType<GroupReset, OperationType.Empty> TYPE =
            OperationType.json("ResetOffsets", GroupReset.class, OperationType.Empty.class);

    /** The last version of OffsetCommit with topic names. */
    public static final short COMMIT_VERSION = 9;

    public record Offset(String topic, int partition, long offset, String metadata) {}

    /** Returns the request of Kafka that sets the same offsets. */
    public OffsetCommitRequestData toCommit() {
        Map<String, OffsetCommitRequestTopic> topics = new HashMap<>();
        offsets.forEach(
                each -> topics.computeIfAbsent(each.topic(), name -> new OffsetCommitRequestTopic().setName(name))
                        .partitions()
                        .add(new OffsetCommitRequestPartition()
                                .setPartitionIndex(each.partition())
                                .setCommittedOffset(each.offset())
                                .setCommittedMetadata(each.metadata())));
        return new OffsetCommitRequestData().setGroupId(group).setTopics(List.copyOf(topics.values()));
    }
}
