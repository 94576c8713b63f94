package io.millrace.broker.memory;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.state.StateBudget;

/**
 * Limits a coordinator to the part of its budget that belongs to the shards it leads. The rest stays free for the shards
 * that it follows, and has to load if their leaders fail.
 *
 * @param topic the internal topic of the coordinator
 */
public record FailoverReserve(int brokerId, String topic, StateBudget budget) implements MetadataLog.ImageListener {
    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        if (delta.topics().contains(topic)) {
            budget.limitTo(after.topic(topic).map(this::usableFraction).orElse(1.0));
        }
    }

    /** A broker that leads less than its turn, as after a restart, still has the fraction of a balanced cluster. */
    private double usableFraction(TopicImage image) {
        int replicated = 0;
        int led = 0;
        int replicas = 0;
        for (PartitionImage partition : image.partitions()) {
            if (partition.replicas().contains(brokerId)) {
                replicated++;
                replicas += partition.replicas().size();
                led += partition.leader() == brokerId ? 1 : 0;
            }
        }
        return replicated == 0 ? 1 : Math.max((double) led / replicated, (double) replicated / replicas);
    }
}
