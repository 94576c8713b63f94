package io.millrace.broker.groups;

import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataCommand.AdoptTopic;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/**
 * Notifies the group coordinator when this broker becomes or stops being the leader of a partition of
 * __consumer_offsets, and when topics change, are deleted or are restored.
 *
 * <p>It must subscribe to the metadata log after the replicas, since a partition must exist before its shard is loaded.
 * Runs on the metadata log's thread.
 */
public final class GroupCoordinatorElections implements MetadataLog.ImageListener {
    private final ShardElections elections;
    private final GroupCoordinator groups;

    public GroupCoordinatorElections(int brokerId, GroupCoordinator groups) {
        elections = new ShardElections(brokerId, Topic.GROUP_METADATA_TOPIC_NAME, groups);
        this.groups = groups;
    }

    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        elections.changed(before, after, delta);
        List<String> changed = delta.topics().stream()
                .filter(name -> isAssignmentChanged(
                        before.topics().get(name), after.topics().get(name)))
                .toList();
        if (!changed.isEmpty()) {
            groups.onTopicsChanged(changed);
        }
        List<String> deleted = deletedTopics(before, after, delta);
        if (!deleted.isEmpty()
                || changed.stream().anyMatch(name -> isAdopted(name, before, after))
                || !before.deleted().kept().equals(after.deleted().kept())) {
            groups.onTopicsDeleted(deleted);
        }
    }

    /** Consumer groups depend on the partitions and replicas of a topic, but not on leaders and in-sync replicas. */
    private static boolean isAssignmentChanged(@Nullable TopicImage before, @Nullable TopicImage after) {
        return before == null
                || after == null
                || !before.id().equals(after.id())
                || before.partitions().size() != after.partitions().size()
                || !replicas(before).equals(replicas(after));
    }

    private static List<List<Integer>> replicas(TopicImage topic) {
        return topic.partitions().stream().map(PartitionImage::replicas).toList();
    }

    private static List<String> deletedTopics(ClusterImage before, ClusterImage after, ImageDelta delta) {
        List<String> deleted = new ArrayList<>();
        for (String name : delta.topics()) {
            TopicImage topic = before.topics().get(name);
            if (topic != null && !after.topicNames().containsKey(topic.id())) {
                deleted.add(name);
            }
        }
        return deleted;
    }

    private static boolean isAdopted(String name, ClusterImage before, ClusterImage after) {
        return after.topic(name)
                .filter(topic -> !before.topicNames().containsKey(topic.id())
                        && topic.partitions().getFirst().leaderEpoch() >= AdoptTopic.MIN_LEADER_EPOCH)
                .isPresent();
    }
}
