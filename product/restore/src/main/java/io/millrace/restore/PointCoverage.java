package io.millrace.restore;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.TopicTiering;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/** Determines the partitions that take part in a restore point. Pure. */
final class PointCoverage {
    private PointCoverage() {}

    /** Whether points have the records of a topic. Both keys are the topic's own, so all brokers agree. */
    static boolean hasRecords(ClusterImage image, TopicImage topic) {
        var configs = image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
        return !InternalTopics.contains(topic)
                && (image.remote().topic(topic.id()).isPresent()
                        || TopicTiering.isInRestorePoints(topic.name(), configs));
    }

    static boolean isGroupShard(TopicIdPartition partition) {
        return partition.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME);
    }

    static boolean isTransactionShard(TopicIdPartition partition) {
        return partition.topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME);
    }

    static boolean isShard(TopicIdPartition partition) {
        return isGroupShard(partition) || isTransactionShard(partition);
    }

    /** Returns the partitions with records in the point, and those of the group and transaction coordinators. */
    static Map<TopicIdPartition, PartitionImage> partitions(ClusterImage image) {
        return partitions(image, topic -> hasRecords(image, topic));
    }

    /** Returns the partitions of some topics, and those of the group and transaction coordinators. */
    static Map<TopicIdPartition, PartitionImage> partitions(ClusterImage image, Predicate<TopicImage> covered) {
        Map<TopicIdPartition, PartitionImage> partitions = new HashMap<>();
        for (TopicImage topic : image.topics().values()) {
            if (covered.test(topic) || isShard(id(topic, 0))) {
                for (int index = 0; index < topic.partitions().size(); index++) {
                    partitions.put(id(topic, index), topic.partitions().get(index));
                }
            }
        }
        return partitions;
    }

    static TopicIdPartition id(TopicImage topic, int index) {
        return new TopicIdPartition(topic.id(), index, topic.name());
    }
}
