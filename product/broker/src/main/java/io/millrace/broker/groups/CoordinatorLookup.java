package io.millrace.broker.groups;

import io.millrace.coordinator.ShardRuntime;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import org.apache.kafka.common.internals.Topic;

/** Finds the broker that coordinates a group. */
public final class CoordinatorLookup {
    private CoordinatorLookup() {}

    /** Returns the broker that coordinates a group, or {@link PartitionImage#NO_LEADER}. */
    public static int coordinator(ClusterImage image, String groupId) {
        TopicImage offsets = image.topics().get(Topic.GROUP_METADATA_TOPIC_NAME);
        return offsets == null
                ? PartitionImage.NO_LEADER
                : offsets.partitions()
                        .get(ShardRuntime.shardOf(groupId, offsets.partitions().size()))
                        .leader();
    }
}
