package io.millrace.metadata.config;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.TopicImage;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Marks partitions whose replicas a user has assigned, so that automatic balancing leaves them and their preferred leader alone (decision 0036).
 * The mark is a list of ranges, such as {@code 0-3,7}. It is stored with the topic's configuration, under a key that DescribeConfigs does not
 * return and AlterConfigs does not replace.
 */
public final class PinnedReplicas {

    public static final String KEY = "millrace.replicas.pinned";

    private PinnedReplicas() {}

    /** Whether the cluster can keep marks. */
    public static boolean areKept(ClusterImage image) {
        return image.featureLevel() >= FeatureLevel.SELF_REPAIR;
    }

    /** The mark of a topic; empty if no partition is pinned. */
    public static String text(ClusterImage image, String topic) {
        return image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .getOrDefault(KEY, "");
    }

    /** The indexes of a topic's pinned partitions. */
    public static BitSet of(ClusterImage image, String topic) {
        return parse(text(image, topic));
    }

    public static BitSet parse(String text) {
        BitSet partitions = new BitSet();
        for (String range : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            String[] ends = range.split("-", -1);
            partitions.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
        }
        return partitions;
    }

    public static String format(BitSet partitions) {
        StringJoiner text = new StringJoiner(",");
        int first = partitions.nextSetBit(0);
        while (first >= 0) {
            int end = partitions.nextClearBit(first);
            text.add(end == first + 1 ? Integer.toString(first) : first + "-" + (end - 1));
            first = partitions.nextSetBit(end);
        }
        return text.toString();
    }

    /** The partitions from one index up to, but without, another. */
    public static BitSet range(int from, int to) {
        BitSet partitions = new BitSet();
        partitions.set(from, to);
        return partitions;
    }

    /** Pins or releases all partitions of a topic. */
    public static ChangeConfigs change(TopicImage topic, boolean pinned) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
        String all = format(range(0, topic.partitions().size()));
        return new ChangeConfigs(List.of(
                pinned
                        ? new ConfigChange(resource, Map.of(KEY, all), List.of())
                        : new ConfigChange(resource, Map.of(), List.of(KEY))));
    }
}
