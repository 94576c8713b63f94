package io.millrace.console.groups;

import io.millrace.broker.lag.ConsumerLag.PartitionLag;
import io.millrace.broker.lag.LagTotal;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.ConsoleView.Group;
import io.millrace.console.view.ConsoleView.GroupMember;
import io.millrace.console.view.JsonObject;
import io.millrace.console.view.ProblemNote;
import io.millrace.metadata.TopicImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Explains why a group makes no progress. */
record LagCauses(ConsoleView view, LagHistory history, Group group, List<GroupMember> members) {
    private static final Logger LOG = LoggerFactory.getLogger(LagCauses.class);
    private static final int CAUSES_MAX = 3;
    private static final long STUCK_MS = 60_000;
    /** Flink commits at its checkpoints, which can be minutes apart. */
    private static final long STANDALONE_STUCK_MS = 600_000;

    private static final Set<String> REBALANCING =
            Set.of("PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling");

    /** @param partitions those in which the group has an offset, or that a member has */
    List<JsonObject> find(Set<TopicPartition> partitions, List<PartitionLag> lags) {
        List<JsonObject> causes = new ArrayList<>();
        Map<String, TopicImage> topics =
                view.topics().stream().collect(Collectors.toMap(TopicImage::name, topic -> topic));
        partitions.stream()
                .filter(id -> ConsoleView.partition(topics.get(id.topic()), id.partition())
                        .filter(partition -> !partition.hasLeader())
                        .isPresent())
                .limit(CAUSES_MAX)
                .forEach(id -> causes.add(ProblemNote.of(
                        "error", "Partition " + id + " has no leader", "Start the brokers that are down.")));
        lags.stream()
                .filter(lag ->
                        lag.committed() >= 0 && lag.committed() < lag.range().start())
                .findFirst()
                .ifPresent(
                        lag -> causes.add(
                                warning(
                                        "Records of " + lag.partition() + " were deleted before the group read them",
                                        "Its consumers continue as auto.offset.reset says. Reset the offsets to choose the position.")));
        LagTotal total = LagTotal.of(lags);
        if (members.isEmpty() && !group.isStandalone() && total.records() > 0) {
            causes.add(
                    warning(
                            "The group has unread records and no members",
                            "Start its consumers, or look for errors in their logs. Consumers that assign partitions themselves are not members."));
        } else if (REBALANCING.contains(group.state())) {
            causes.add(warning(
                    "The group is rebalancing",
                    "If this lasts or repeats, look for a member that restarts or exceeds max.poll.interval.ms."));
        } else {
            long stuckMs = group.isStandalone() ? STANDALONE_STUCK_MS : STUCK_MS;
            long nowMs = System.currentTimeMillis();
            lags.stream()
                    .filter(lag -> lag.records() > 0 && history.unchangedMs(group.id(), lag, nowMs) >= stuckMs)
                    .limit(CAUSES_MAX)
                    .forEach(lag -> causes.add(stuck(lag, history.unchangedMs(group.id(), lag, nowMs))));
        }
        uncommitted(total.leftOut()).ifPresent(causes::add);
        return causes;
    }

    /** Assigned partitions with records but without an offset have no lag, although nothing may be consumed. */
    private static Optional<JsonObject> uncommitted(long count) {
        return count == 0
                ? Optional.empty()
                : Optional.of(
                        warning(
                                "The group has no offset in " + count + " of its partitions with records",
                                "The lag does not include them. A consumer may fail before its first commit, or wait for new records."));
    }

    private JsonObject stuck(PartitionLag lag, long unchangedMs) {
        Optional<GroupMember> owner = members.stream()
                .filter(member -> member.partitions().contains(lag.partition()))
                .findFirst();
        if (owner.isEmpty() && !group.isStandalone()) {
            return warning(
                    "No member reads " + lag.partition(), "Check that the consumers still subscribe to the topic.");
        }
        String cause = owner.map(member -> "Client " + member.client()
                        + " is connected but does not commit. It may fail on the next record.")
                .orElse("Its consumer has stopped, fails on the next record, or commits rarely.");
        String title = lag.partition() + " has been at offset " + lag.committed() + " for at least "
                + TimeUnit.MILLISECONDS.toMinutes(unchangedMs) + " min";
        return warning(
                        title,
                        waitsForTransaction(lag)
                                ? "An open transaction blocks consumers with read_committed. Find it with 'millrace transaction list'."
                                : cause)
                .put(
                        "record",
                        new JsonObject()
                                .put("topic", lag.partition().topic())
                                .put("partition", lag.partition().partition())
                                .put("offset", lag.committed()));
    }

    private boolean waitsForTransaction(PartitionLag lag) {
        try {
            return view.waitsForTransaction(lag.partition(), lag.committed());
        } catch (IOException e) {
            LOG.debug("Cannot read the producers of {}", lag.partition(), e);
            return false;
        }
    }

    private static JsonObject warning(String title, String action) {
        return ProblemNote.of("warning", title, action);
    }
}
