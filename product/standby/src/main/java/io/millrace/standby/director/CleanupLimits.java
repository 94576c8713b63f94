package io.millrace.standby.director;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.standby.CopyLimits;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.state.StateChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Raises the offsets up to which copies delete, compact and upload their records. Records arrive before the settings under which the primary has
 * taken them, so a limit is an offset from before the last copy of the settings. A forced promotion can truncate back to the saved cut, so
 * compaction and uploads, which it cannot undo, also stay before the transactions that are not complete in it. Used by the director's thread.
 */
final class CleanupLimits {
    /** Bounds the changes of the metadata. */
    private static final long PAUSE_MS_PER_PARTITION = 10;

    /** The next cut can need more records than the disks hold without uploads. */
    private static final long UPLOAD_WAIT_MS_MAX = 3_600_000;

    private final Clusters clusters;
    private final EffectiveConfig config;
    private final SavedCut saved;
    private Map<TopicIdPartition, Candidate> candidates = Map.of();
    private long dueMs = Long.MIN_VALUE;

    /** All transactions with records before {@code stable} have their markers before {@code end}. */
    private record Candidate(long stable, long end) {}

    CleanupLimits(Clusters clusters, EffectiveConfig config, SavedCut saved) {
        this.clusters = clusters;
        this.config = config;
        this.saved = saved;
    }

    /** @param topics the copies whose settings have just been copied */
    void raise(List<TopicImage> topics, long nowMs) {
        if (nowMs < dueMs) {
            return;
        }
        ClusterImage image = clusters.latest();
        Map<TopicIdPartition, Candidate> next = measure(topics);
        List<StateChange<?, ?>> changes = new ArrayList<>();
        long changed = 0;
        for (TopicImage topic : topics) {
            List<Long> stored = StandbyMarks.cleanupLimits(image, topic.name());
            List<Long> limits = limits(image, topic, stored, next);
            if (!limits.equals(stored)) {
                changes.add(StateParts.COPY_LIMITS.set(topic.name(), new CopyLimits(limits)));
                changed += limits.size();
            }
        }
        clusters.change(changes);
        candidates = next;
        dueMs = nowMs + changed * PAUSE_MS_PER_PARTITION;
    }

    /** @param next gets the candidates that still wait for a cut */
    private List<Long> limits(
            ClusterImage image, TopicImage topic, List<Long> stored, Map<TopicIdPartition, Candidate> next) {
        CopyMark mark = StandbyMarks.of(image, topic.name());
        boolean waitsForCut = waitsForCut(config.topicValues(image, topic.name()));
        List<Long> limits = new ArrayList<>();
        for (TopicPartition partition : Clusters.partitions(List.of(topic))) {
            var id = new TopicIdPartition(topic.id(), partition);
            Candidate candidate = candidates.get(id);
            if (candidate != null && (!waitsForCut || saved.offset(partition, mark) >= candidate.end)) {
                limits.add(waitsForCut ? candidate.stable : candidate.end);
            } else {
                limits.add(limits.size() < stored.size() ? stored.get(limits.size()) : 0);
                if (candidate != null) {
                    next.put(id, candidate);
                }
            }
        }
        return limits;
    }

    private boolean waitsForCut(ConfigValues topic) {
        boolean hasRecentCut = clusters.metadata.clock().millis() - saved.timeMs() < UPLOAD_WAIT_MS_MAX;
        return !topic.list(TopicConfig.CLEANUP_POLICY_CONFIG).equals(List.of(TopicConfig.CLEANUP_POLICY_DELETE))
                || (hasRecentCut && topic.bool(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG));
    }

    private Map<TopicIdPartition, Candidate> measure(List<TopicImage> topics) {
        List<TopicPartition> partitions = Clusters.partitions(topics);
        Map<TopicPartition, Long> stable = Clusters.ends(clusters.own(), partitions, IsolationLevel.READ_COMMITTED);
        Map<TopicPartition, Long> ends = Clusters.ends(clusters.own(), partitions);
        Map<TopicIdPartition, Candidate> measured = new HashMap<>();
        for (TopicImage topic : topics) {
            for (TopicPartition partition : Clusters.partitions(List.of(topic))) {
                Long stableOffset = stable.get(partition);
                Long end = ends.get(partition);
                if (stableOffset != null && end != null) {
                    measured.put(new TopicIdPartition(topic.id(), partition), new Candidate(stableOffset, end));
                }
            }
        }
        return measured;
    }
}
