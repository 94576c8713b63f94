package io.millrace.console.groups;

import io.millrace.api.queues.ShareWaits;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.ConsoleView.Group;
import io.millrace.insight.lag.ConsumerLag.PartitionLag;
import io.millrace.insight.verdict.ClusterFacts.PartitionFacts;
import io.millrace.insight.verdict.Diagnosis;
import io.millrace.insight.verdict.GroupChecks;
import io.millrace.insight.verdict.GroupFacts;
import io.millrace.insight.verdict.GroupFacts.GroupMember;
import io.millrace.insight.verdict.GroupFacts.Progress;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Supplies the checks of a group with its lag and the history of its commits. */
record LagCauses(ConsoleView view, LagHistory history, Group group, List<GroupMember> members) {
    private static final long STUCK_MS = 60_000;

    /** Flink commits at its checkpoints, which can be minutes apart. */
    private static final long STANDALONE_STUCK_MS = 600_000;

    void find(Diagnosis diagnosis, List<PartitionLag> lags, Map<TopicPartition, ShareWaits> waits) {
        var facts = new GroupFacts(
                GroupType.parse(group.type()), GroupState.parse(group.state()), members, group.isStandalone());
        new GroupChecks(diagnosis, group.id(), facts).run(view.facts(), () -> observe(lags, waits));
    }

    private GroupChecks.Observation observe(List<PartitionLag> lags, Map<TopicPartition, ShareWaits> waits) {
        Set<TopicPartition> unknown = lags.stream()
                .filter(lag -> !lag.isKnown())
                .map(PartitionLag::partition)
                .collect(Collectors.toCollection(HashSet::new));
        Set<TopicPartition> leaderless = unknown.isEmpty()
                ? Set.of()
                : view.facts()
                        .partitions()
                        .filter(partition -> !partition.hasLeader())
                        .map(PartitionFacts::id)
                        .filter(unknown::contains)
                        .collect(Collectors.toSet());
        unknown.removeAll(leaderless);
        var known = lags.stream().filter(PartitionLag::isKnown).map(this::progress);
        return new GroupChecks.Observation(known.toList(), leaderless, unknown, this::stableOffset, waits);
    }

    Progress progress(PartitionLag lag) {
        long unchangedMs = history.unchangedMs(group.id(), lag, System.currentTimeMillis());
        boolean isUnchanged = group.isStandalone()
                ? unchangedMs >= STANDALONE_STUCK_MS
                : unchangedMs >= STUCK_MS || members.isEmpty();
        // The lag of a share group has gaps, so it does not tell the oldest unread record.
        long next = lag.isLeftOut() || (group.isShare() && lag.records() > 0)
                ? Math.max(lag.committed(), lag.range().start())
                : lag.range().end() - lag.records();
        return new Progress(lag.partition(), lag.range(), lag.committed(), next, lag.behindMs(), isUnchanged);
    }

    private long stableOffset(TopicPartition id) {
        try {
            return view.stableOffset(id);
        } catch (IOException e) {
            throw new KafkaException("Cannot read the open transactions of " + id + ": " + e.getMessage(), e);
        }
    }
}
