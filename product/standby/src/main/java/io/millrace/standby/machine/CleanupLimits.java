package io.millrace.standby.machine;

import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyLimits;
import io.millrace.metadata.state.StateChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Raises the offsets up to which copies delete, compact and upload their records. Records arrive before the settings under which the primary has
 * taken them, so a limit is an offset from before the last copy of the settings. A forced promotion can truncate back to the saved cut, so
 * compaction and uploads, which it cannot undo, also stay before the transactions that are not complete in it.
 */
final class CleanupLimits {
    /** Bounds the changes of the metadata. */
    private static final long PAUSE_MS_PER_PARTITION = 10;

    private final Situation at;
    private Map<TopicIdPartition, Candidate> candidates = Map.of();
    private long dueMs = Long.MIN_VALUE;

    /** All transactions with records before {@code stable} have their markers before {@code end}. */
    private record Candidate(long stable, long end) {}

    CleanupLimits(Situation at) {
        this.at = at;
    }

    /** @param topics the copies whose settings have just been copied */
    Step raise(List<TopicImage> topics, Supplier<Step> then) {
        if (at.now.steadyMs() < dueMs) {
            return then.get();
        }
        List<TopicPartition> partitions = CopyQueries.partitions(topics);
        List<TopicPartition> uploading = topics.stream()
                .filter(topic -> isTiered(topic) && !at.mayBeCompacted(topic.name()))
                .flatMap(topic ->
                        CopyQueries.partitions(topic).stream().filter(partition -> isBeyondCut(topic, partition)))
                .toList();
        return at.offsets(
                Step.Side.OWN,
                Step.Bound.STABLE,
                partitions,
                stable -> at.offsets(
                        Step.Side.OWN,
                        Step.Bound.END,
                        partitions,
                        ends -> Transactions.findTopics(
                                Step.Side.OWN,
                                uploading,
                                transactional -> store(topics, measured(topics, stable, ends), transactional, then))));
    }

    private static Map<TopicIdPartition, Candidate> measured(
            List<TopicImage> topics, Map<TopicPartition, Long> stable, Map<TopicPartition, Long> ends) {
        Map<TopicIdPartition, Candidate> measured = new HashMap<>();
        for (TopicImage topic : topics) {
            for (TopicPartition partition : CopyQueries.partitions(topic)) {
                Long stableOffset = stable.get(partition);
                Long end = ends.get(partition);
                if (stableOffset != null && end != null) {
                    measured.put(new TopicIdPartition(topic.id(), partition), new Candidate(stableOffset, end));
                }
            }
        }
        return measured;
    }

    /**
     * A first copy can need more records than the disks hold without uploads. It does not wait, and counts as incomplete instead.
     *
     * @param next gets the candidates that still wait for a cut
     * @param transactional the tiered topics that have transactions and records beyond the cut
     */
    private Step store(
            List<TopicImage> topics,
            Map<TopicIdPartition, Candidate> next,
            Set<String> transactional,
            Supplier<Step> then) {
        List<StateChange<?, ?>> changes = new ArrayList<>();
        Set<String> incomplete = new TreeSet<>(transactional);
        incomplete.removeIf(name -> at.found.saved.points().containsKey(new TopicPartition(name, 0)));
        long changed = 0;
        for (TopicImage topic : topics) {
            boolean waitsForCut = at.mayBeCompacted(topic.name())
                    || (transactional.contains(topic.name()) && !incomplete.contains(topic.name()));
            List<Long> stored = StandbyMarks.cleanupLimits(at.image(), topic.name());
            List<Long> limits = limits(topic, stored, waitsForCut, next);
            if (!limits.equals(stored)) {
                changes.add(StateParts.COPY_LIMITS.set(topic.name(), new CopyLimits(limits)));
                changed += limits.size();
            }
        }
        candidates = next;
        dueMs = at.now.steadyMs() + changed * PAUSE_MS_PER_PARTITION;
        return at.markIncomplete(incomplete, () -> at.store(changes, then));
    }

    private List<Long> limits(
            TopicImage topic, List<Long> stored, boolean waitsForCut, Map<TopicIdPartition, Candidate> next) {
        List<Long> limits = new ArrayList<>();
        for (TopicPartition partition : CopyQueries.partitions(topic)) {
            var id = new TopicIdPartition(topic.id(), partition);
            Candidate candidate = candidates.get(id);
            if (candidate != null && !(waitsForCut && isBeyondCut(topic, partition))) {
                limits.add(waitsForCut ? candidate.stable() : candidate.end());
            } else {
                limits.add(limits.size() < stored.size() ? stored.get(limits.size()) : 0);
                if (candidate != null) {
                    next.put(id, candidate);
                }
            }
        }
        return limits;
    }

    private boolean isBeyondCut(TopicImage topic, TopicPartition partition) {
        Candidate candidate = candidates.get(new TopicIdPartition(topic.id(), partition));
        return candidate != null
                && candidate.end()
                        > at.found
                                .saved
                                .of(partition, StandbyMarks.of(at.image(), topic.name()))
                                .end();
    }

    private boolean isTiered(TopicImage topic) {
        return at.values(topic.name()).bool(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG);
    }
}
