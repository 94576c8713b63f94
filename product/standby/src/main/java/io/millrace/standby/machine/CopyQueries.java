package io.millrace.standby.machine;

import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.metadata.standby.CopyMark;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** Looks up the copies of a cluster, and their partitions. All lists are sorted, so that the same state leads to the same steps. */
final class CopyQueries {
    private CopyQueries() {}

    /** Returns the topics, other than the internal ones, whose marks meet a condition. */
    static List<TopicImage> marked(ClusterImage image, Predicate<CopyMark> condition) {
        return image.topics().values().stream()
                .filter(topic ->
                        !InternalTopics.contains(topic) && condition.test(StandbyMarks.of(image, topic.name())))
                .sorted(Comparator.comparing(TopicImage::name))
                .toList();
    }

    /** Whether this cluster's topic of a name copies the primary's present one. */
    static boolean isCopyOf(ClusterImage image, String name, DescribePrimaryCall.Primary primary) {
        CopyMark mark = StandbyMarks.of(image, name);
        DescribePrimaryCall.Source source = primary.topics().get(name);
        return source != null && mark.isCopy() && mark.sourceId().equals(source.id());
    }

    /** Returns the copies whose topics the primary has deleted. */
    static List<TopicImage> orphans(ClusterImage image, DescribePrimaryCall.Primary primary) {
        return marked(image, CopyMark::isCopy).stream()
                .filter(topic -> !isCopyOf(image, topic.name(), primary))
                .toList();
    }

    /** Whether the primary lacked a topic when it became a copy. {@link TopicStep} gives such a copy its own id as the source. */
    static boolean hasNoSource(ClusterImage image, TopicImage topic) {
        return StandbyMarks.of(image, topic.name()).sourceId().equals(topic.id().toString());
    }

    static List<TopicPartition> partitions(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }

    static List<TopicPartition> partitions(TopicImage topic) {
        return partitions(topic.name(), topic.partitions().size());
    }

    static List<TopicPartition> partitions(List<TopicImage> topics) {
        return topics.stream().flatMap(topic -> partitions(topic).stream()).toList();
    }

    /** Returns the highest of the topic's partitions. */
    static int leaderEpoch(TopicImage topic) {
        return topic.partitions().stream()
                .mapToInt(PartitionImage::leaderEpoch)
                .max()
                .orElse(0);
    }

    /** Returns the end of the records that a partition has in the bucket. They cannot be truncated. */
    static long uploaded(ClusterImage image, TopicImage topic, int index) {
        return image.remote().log(topic.id(), index).map(RemoteLog::endOffset).orElse(0L);
    }
}
