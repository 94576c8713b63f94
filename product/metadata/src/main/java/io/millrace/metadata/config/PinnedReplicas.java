package io.millrace.metadata.config;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.state.PinnedPartitions;
import java.util.BitSet;

/**
 * Marks partitions whose replicas a user has assigned, so that automatic balancing leaves them and their preferred leader alone (decision 0036).
 */
public final class PinnedReplicas {

    private PinnedReplicas() {}

    /** The pinned partitions of a topic, such as {@code 0-3,7}; empty if there are none. */
    public static String text(ClusterImage image, String topic) {
        return pinned(image, topic).text();
    }

    /** The indexes of a topic's pinned partitions. */
    public static BitSet of(ClusterImage image, String topic) {
        return pinned(image, topic).indexes();
    }

    private static PinnedPartitions pinned(ClusterImage image, String topic) {
        return image.state().get(StateParts.PINNED_PARTITIONS, topic).orElse(PinnedPartitions.NONE);
    }

    /** The partitions from one index up to, but without, another. */
    public static BitSet range(int from, int to) {
        BitSet partitions = new BitSet();
        partitions.set(from, to);
        return partitions;
    }

    /** Pins or releases all partitions of a topic. */
    public static ChangeState change(TopicImage topic, boolean pinned) {
        return new ChangeState(
                pinned
                        ? StateParts.PINNED_PARTITIONS.set(
                                topic.name(),
                                PinnedPartitions.all(topic.partitions().size()))
                        : StateParts.PINNED_PARTITIONS.remove(topic.name()));
    }
}
