package io.millrace.insight.verdict;

import io.millrace.api.queues.ShareWaits;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityRows.ClientRow;
import io.millrace.insight.verdict.Diagnosis.Level;
import io.millrace.insight.verdict.GroupFacts.GroupMember;
import io.millrace.insight.verdict.GroupFacts.Progress;
import io.millrace.system.UntrustedText;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/** Finds out why a group does not advance: members, leaders, open transactions, quotas and commits. */
public record GroupChecks(Diagnosis diagnosis, String groupId, GroupFacts group) {
    private static final int PARTITIONS_MAX = 10;

    /**
     * The partitions in which a group has an offset, or that a member has.
     *
     * @param unknown those that have a leader, but whose offsets cannot be read
     * @param stableOffset finds the last stable offset, or any offset from the end on if no transaction is open
     * @param waits the partitions in which records of a share group wait for a time or a key
     */
    public record Observation(
            List<Progress> known,
            Set<TopicPartition> leaderless,
            Set<TopicPartition> unknown,
            ToLongFunction<TopicPartition> stableOffset,
            Map<TopicPartition, ShareWaits> waits) {
        /** Whether the group stays at its offset because no member may get that record yet. */
        private boolean isWaiting(Progress at) {
            ShareWaits found = waits.get(at.id());
            return found != null && found.includesOldest();
        }
    }

    public void run(ClusterFacts cluster, Supplier<Observation> observation) {
        diagnosis.check("members", this::members);
        Map<String, Long> oldestMs = new HashMap<>();
        diagnosis.check("progress", () -> {
            Observation seen = observation.get();
            seen.known().forEach(each -> oldestMs.merge(each.id().topic(), each.lagMs(), Math::max));
            return progress(seen);
        });
        if (group.type() == GroupType.SHARE) {
            diagnosis.check("retention", () -> QueueRetention.check(diagnosis, cluster, Map.of(groupId, oldestMs)));
            diagnosis.check("dead letters", () -> DeadLetterChecks.check(diagnosis, cluster, Set.of(groupId)));
        }
        diagnosis.check(
                "quotas",
                () -> group.members().isEmpty() ? "" : quotas(new CheckedReports(diagnosis, cluster, _ -> true)));
    }

    private String members() {
        if (group.isStandalone()) {
            return "The offsets are committed without joining the group, as by Flink or by consumers that assign partitions themselves.";
        }
        if (group.members().isEmpty()) {
            diagnosis.warning(
                    "The group has no members.",
                    "That is normal if its consumers are stopped. If they run, look in their logs for a failed login or an exceeded max.poll.interval.ms.");
        } else if (group.state() == GroupState.NOT_READY) {
            diagnosis.error(
                    "The streams group cannot assign its tasks.",
                    "Check that its source topics exist, and that joined topics have the same number of partitions. The log of the application names the topic.");
        } else if (group.state() != GroupState.STABLE) {
            diagnosis.warning(
                    "The group is rebalancing (" + group.state() + ").",
                    "If this lasts, a member keeps restarting or does not call poll() within max.poll.interval.ms.");
        } else if (group.members().stream().allMatch(GroupMember::idle)) {
            diagnosis.error(
                    "No member has a partition.",
                    "Check that the subscribed topics exist, and that ACLs let the members describe them.");
        }
        return "The group is stable. Members: " + group.members().size() + '.';
    }

    /** Reports what keeps records or offsets out of the lag. */
    private void checkPartitions(Observation seen) {
        diagnosis.addForAny(
                Level.ERROR,
                "Partitions without a leader",
                seen.leaderless().stream(),
                "Start the brokers that are down; 'millrace doctor' names them.");
        diagnosis.addForAny(Level.SKIPPED, "Partitions whose offsets cannot be read", seen.unknown().stream(), "");
        diagnosis.addForAny(
                Level.WARNING,
                "Records were deleted before the group read them",
                ids(
                        seen.known(),
                        each -> each.committed() >= 0
                                && each.committed() < each.log().start()),
                group.type() == GroupType.SHARE
                        ? "They get no dead letter, and workers go on with the oldest record. Raise retention.ms to avoid this."
                        : "Consumers with auto.offset.reset=none fail until 'millrace group reset GROUP --from START'. Raise retention.ms to avoid this.");
        if (group.type() == GroupType.SHARE
                && seen.known().isEmpty()
                && seen.leaderless().isEmpty()
                && seen.unknown().isEmpty()) {
            diagnosis.warning(
                    "The group knows no topic, so its backlog is not counted.",
                    "Start a worker, or run: millrace queue create " + UntrustedText.shellWord(groupId)
                            + " --topic TOPIC");
        }
    }

    private String progress(Observation seen) {
        checkPartitions(seen);
        QueueChecks.explain(diagnosis, seen.waits());
        List<Progress> behind = seen.known().stream()
                .filter(Progress::isBehind)
                .sorted(Comparator.comparing(each -> each.id().toString()))
                .toList();
        if (behind.isEmpty()) {
            return seen.known().isEmpty()
                    ? "The group has no offsets and no partitions."
                    : "The group has read all records.";
        }
        Stream<TopicPartition> withoutOffset = ids(behind, each -> each.committed() < 0);
        if (group.type() == GroupType.SHARE) {
            QueueChecks.notStarted(diagnosis, withoutOffset);
        } else {
            diagnosis.addForAny(
                    Level.WARNING,
                    "Partitions with records in which the group has no offset",
                    withoutOffset,
                    "The lag does not include them. A consumer may fail before its first commit, or wait for new records.");
        }
        List<Progress> stuck = behind.stream()
                .filter(each -> each.isUnchanged() && !seen.isWaiting(each))
                .toList();
        if (group.isStandalone() && !stuck.isEmpty()) {
            return withoutMembers(stuck);
        }
        Map<TopicPartition, GroupMember> owners = group.owners();
        diagnosis.addForAny(
                Level.ERROR,
                "Partitions with unread records and no consumer",
                ids(stuck, each -> !owners.containsKey(each.id())),
                "Start a consumer that subscribes to these topics. If the group has left one, run: millrace group delete "
                        + UntrustedText.shellWord(groupId) + " --topic TOPIC");
        List<Progress> owned =
                stuck.stream().filter(each -> owners.containsKey(each.id())).toList();
        for (Progress each : owned.subList(0, Math.min(PARTITIONS_MAX, owned.size()))) {
            explain(
                    each,
                    Objects.requireNonNull(owners.get(each.id())),
                    seen.stableOffset().applyAsLong(each.id()));
        }
        diagnosis.addForAny(
                Level.WARNING,
                "Further partitions without a new commit",
                owned.stream().skip(PARTITIONS_MAX).map(Progress::id),
                "");
        return "The group advances in all partitions with lag. 'millrace group lag --watch' shows whether it catches up.";
    }

    private static Stream<TopicPartition> ids(List<Progress> partitions, Predicate<Progress> condition) {
        return partitions.stream().filter(condition).map(Progress::id);
    }

    /** Flink commits at its checkpoints, which can be minutes apart. */
    private String withoutMembers(List<Progress> unchanged) {
        diagnosis.addForAny(
                Level.WARNING,
                "Partitions with unread records and no new commit",
                ids(unchanged, each -> each.lagMs() < 0 || each.lagMs() > ClusterVerdict.LAG_MAX.toMillis()),
                "Their consumers have stopped, or commit rarely.");
        return "Some partitions had no new commit, but their unread records are less than "
                + ClusterVerdict.LAG_MAX.toMinutes() + " min old.";
    }

    /** Without a report, the offset after the committed one can be a transaction marker, which consumers never get. */
    private void explain(Progress at, GroupMember owner, long stable) {
        TopicPartition partition = at.id();
        long next = at.next();
        long end = at.log().end();
        var place = new Diagnosis.RecordPlace(partition.topic(), partition.partition(), next);
        String standstill = owner.client() + " at " + owner.host().replace("/", "") + " has " + partition
                + ", but stays at offset " + next + " of " + end + '.';
        if (stable < end && next + 1 >= stable) {
            diagnosis.error(
                    "An open transaction holds back read_committed consumers of " + partition + " at offset " + stable
                            + '.',
                    "Find it with 'millrace transaction list', and end it with 'millrace transaction abort ID'.");
        } else if (next + 1 == end && at.lagMs() <= 0) {
            diagnosis.add(
                    Level.WARNING, standstill, "This is harmless if the last offset is a transaction marker.", place);
        } else if (group.type() == GroupType.SHARE) {
            diagnosis.add(
                    Level.ERROR,
                    "No member has acknowledged offset " + next + " of " + partition + ", which ends at " + end + '.',
                    "A member is slow, has stopped asking for records, or keeps releasing this one. 'millrace group describe GROUP' counts the locked records.",
                    place);
        } else {
            diagnosis.add(Level.ERROR, standstill, "It fails on a record, is slow, or commits rarely.", place);
        }
    }

    private String quotas(CheckedReports reports) {
        Set<String> members = group.members().stream()
                .map(member -> member.client() + member.host())
                .collect(Collectors.toSet());
        Stream<String> throttled = reports.rows(Subject.CLIENTS, ClientRow.class).stream()
                .filter(row -> row.throttleMs() > 0 && members.contains(row.clientId() + '/' + row.address()))
                .map(ClientRow::clientId);
        diagnosis.addForAny(
                Level.WARNING,
                "Members that a quota has throttled",
                throttled,
                "See 'millrace quota list', and raise the quota with 'millrace quota set'.");
        return "No member has been throttled.";
    }
}
