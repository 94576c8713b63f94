package io.millrace.standby.director;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/** Measures how far the copies are behind, and provides the rows of the status. Used by the director's thread. */
final class TopicRows {
    private final Clusters clusters;
    private final CopiedTopics topics;
    private final SavedCut saved;
    private final Map<TopicPartition, Long> primaryEnds = new HashMap<>();

    /** Those of the saved cut. A promotion aborts the transactions that are open in it, also if their records are old. */
    private final Map<TopicPartition, Long> stableOffsets = new HashMap<>();

    private Map<TopicPartition, Long> ownEnds = Map.of();

    /** Until then, the rows are those that are stored, also in the status that the first round reads. */
    private boolean hasMeasured;

    private boolean isStoreDue;

    TopicRows(Clusters clusters, CopiedTopics topics, SavedCut saved) {
        this.clusters = clusters;
        this.topics = topics;
        this.saved = saved;
    }

    void measure(List<TopicImage> copies) {
        measureOwn(copies);
        List<TopicPartition> partitions = Clusters.partitions(copies);
        primaryEnds.keySet().retainAll(Set.copyOf(partitions));
        stableOffsets.keySet().retainAll(Set.copyOf(partitions));
        primaryEnds.putAll(Clusters.ends(clusters.primary(), partitions));
    }

    void measureOwn(List<TopicImage> copies) {
        ownEnds = Clusters.ends(clusters.own(), Clusters.partitions(copies));
    }

    void primaryHas(Map<TopicPartition, Long> ends) {
        ends.forEach((partition, end) -> primaryEnds.merge(partition, end, Math::max));
    }

    boolean hasCopied(Map<TopicPartition, Long> ends) {
        return ends.entrySet().stream().allMatch(end -> ownEnds.getOrDefault(end.getKey(), -1L) >= end.getValue());
    }

    void cutSaved(Map<TopicPartition, Long> stable) {
        stableOffsets.putAll(stable);
    }

    /**
     * Stores the stops and the delayed changes. To be called in each round.
     *
     * @param stops the rows of the topics that are not copied now
     */
    void store(List<StandbyStatus.Topic> stops, boolean mayHaveChanged) {
        isStoreDue |= mayHaveChanged;
        if (hasMeasured && isStoreDue) {
            clusters.change(StoredRows.changes(clusters.metadata.image(), stops, topics::heldBackWithoutCounts));
            isStoreDue = false;
        }
        hasMeasured = true;
    }

    List<StandbyStatus.Topic> all() {
        ClusterImage image = clusters.metadata.image();
        Map<String, StandbyStatus.Topic> rows = new TreeMap<>(topics.exceptions());
        Clusters.marked(image, CopyMark::isReadOnly)
                .forEach(topic -> rows.putIfAbsent(topic.name(), row(image, topic)));
        if (!hasMeasured) {
            StoredRows.read(image)
                    .forEach(stored -> rows.merge(
                            stored.name(),
                            stored,
                            (fresh, _) -> stored.state().equals(StandbyStatus.FOLLOWING)
                                    ? new StandbyStatus.Topic(
                                            fresh.name(),
                                            fresh.state(),
                                            fresh.lag(),
                                            fresh.atRisk(),
                                            fresh.problem(),
                                            stored.heldBack())
                                    : stored));
        }
        return List.copyOf(rows.values());
    }

    private StandbyStatus.Topic row(ClusterImage image, TopicImage topic) {
        CopyMark mark = StandbyMarks.of(image, topic.name());
        String problem = isUploadedBeyondCut(image, topic, mark)
                ? "Its latest records are in the bucket, where a forced promotion cannot remove them. Their transactions would be visible in part."
                : "";
        long lag = 0;
        long atRisk = 0;
        boolean isRiskKnown = true;
        for (TopicPartition partition : Clusters.partitions(List.of(topic))) {
            Long end = primaryEnds.get(partition);
            if (end == null) {
                return new StandbyStatus.Topic(
                        topic.name(),
                        StandbyStatus.FOLLOWING,
                        StandbyStatus.UNKNOWN,
                        StandbyStatus.UNKNOWN,
                        problem,
                        "");
            }
            long complete = saved.offset(partition, mark);
            long own = ownEnds.getOrDefault(partition, complete);
            lag += Math.max(0, end - own);
            atRisk += Math.max(0, Math.max(end, own) - Math.min(complete, stableOffsets.getOrDefault(partition, 0L)));
            isRiskKnown &= complete == 0 || stableOffsets.containsKey(partition);
        }
        return new StandbyStatus.Topic(
                topic.name(),
                StandbyStatus.FOLLOWING,
                lag,
                isRiskKnown ? atRisk : StandbyStatus.UNKNOWN,
                problem,
                topics.heldBack(topic.name()));
    }

    private boolean isUploadedBeyondCut(ClusterImage image, TopicImage topic, CopyMark mark) {
        return Clusters.partitions(List.of(topic)).stream()
                .anyMatch(partition -> image.remote()
                        .log(topic.id(), partition.partition())
                        .filter(log -> log.endOffset() > saved.offset(partition, mark))
                        .isPresent());
    }
}
