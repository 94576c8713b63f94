package io.millrace.broker.groups;

import io.millrace.coordinator.ShardElectionListener;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * Notifies a coordinator when this broker becomes or stops being the leader of a partition of the coordinator's topic.
 *
 * <p>It must subscribe to the metadata log after the replicas, since a partition must exist before its shard is loaded.
 * Runs on the metadata log's thread.
 */
public record ShardElections(int brokerId, String topic, ShardElectionListener shards)
        implements MetadataLog.ImageListener {

    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        if (!delta.topics().contains(topic)) {
            return;
        }
        Map<Integer, Election> electionsBefore = elections(before);
        Map<Integer, Election> electionsAfter = elections(after);
        electionsBefore.forEach((partition, election) -> {
            Election electionAfter = electionsAfter.get(partition);
            if (electionAfter == null || !electionAfter.topicId().equals(election.topicId())) {
                shards.onResignation(partition);
            }
        });
        after.topic(topic)
                .ifPresent(topicImage ->
                        shards.onPartitions(topicImage.partitions().size()));
        electionsAfter.forEach((partition, election) -> {
            if (!election.equals(electionsBefore.get(partition))) {
                shards.onElection(partition, election.leaderEpoch());
            }
        });
    }

    private Map<Integer, Election> elections(ClusterImage image) {
        TopicImage topicImage = image.topics().get(topic);
        if (topicImage == null) {
            return Map.of();
        }
        Map<Integer, Election> elections = new HashMap<>();
        for (int index = 0; index < topicImage.partitions().size(); index++) {
            PartitionImage partition = topicImage.partitions().get(index);
            if (partition.leader() == brokerId) {
                elections.put(index, new Election(topicImage.id(), partition.leaderEpoch()));
            }
        }
        return elections;
    }

    /** The election that made this broker the leader of a partition. */
    private record Election(Uuid topicId, int leaderEpoch) {}
}
