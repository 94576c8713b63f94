package io.millrace.cli.doctor;

import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.broker.activity.ActivityQuery.Subject;
import io.millrace.broker.activity.ActivityRows.ClientRow;
import io.millrace.broker.activity.ActivityRows.LagRow;
import io.millrace.cli.doctor.Diagnosis.Level;
import io.millrace.cli.doctor.ExaminedGroup.Member;
import io.millrace.cli.report.ReportedLag;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/** Finds out why a group does not advance: members, leaders, open transactions, quotas and commits. */
record GroupChecks(Diagnosis diagnosis, Admin admin, ExaminedGroup group, Consumer<String> progress) {
    private static final int PARTITIONS_MAX = 10;

    void run(Duration observation) {
        Map<TopicPartition, Member> owners = new HashMap<>();
        group.members().forEach(member -> member.partitions().forEach(partition -> owners.put(partition, member)));
        diagnosis.check("members", this::members);
        diagnosis.check("progress", () -> commits(owners, observation));
        diagnosis.check("quotas", this::quotas);
    }

    private String members() {
        if (group.isStandalone()) {
            return "The offsets are committed without joining the group, as by Flink or by consumers that assign partitions themselves.";
        }
        if (group.members().isEmpty()) {
            diagnosis.warning(
                    "The group has no members.",
                    "Start its consumers. If they run, look in their logs for a failed login or an exceeded max.poll.interval.ms.");
        } else if (group.state() == GroupState.NOT_READY) {
            diagnosis.error(
                    "The streams group cannot assign its tasks.",
                    "Check that its source topics exist, and that joined topics have the same number of partitions. The log of the application names the topic.");
        } else if (group.state() != GroupState.STABLE) {
            diagnosis.warning(
                    "The group is rebalancing (" + group.state() + ").",
                    "If this lasts, a member keeps restarting or does not call poll() within max.poll.interval.ms.");
        } else if (group.members().stream()
                .allMatch(member -> member.partitions().isEmpty())) {
            diagnosis.error(
                    "No member has a partition.",
                    "Check that the subscribed topics exist, and that ACLs let the members describe them.");
        }
        return "The group is stable. Members: " + group.members().size() + '.';
    }

    private String commits(Map<TopicPartition, Member> owners, Duration observation) {
        ReportedLag reported = ReportedLag.read(admin, group.id());
        Map<TopicPartition, Long> before = group.offsets(admin);
        Set<TopicPartition> all = new HashSet<>(before.keySet());
        all.addAll(owners.keySet());
        Set<TopicPartition> partitions = withLeader(all);
        Map<TopicPartition, Long> starts = offsets(partitions, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
        Map<TopicPartition, Long> ends = offsets(partitions, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
        ToLongFunction<TopicPartition> next = partition ->
                reported.firstUnread(partition, before.getOrDefault(partition, 0L), starts.getOrDefault(partition, 0L));
        diagnosis.addForAny(
                Level.WARNING,
                "Records were deleted before the group read them",
                partitions.stream()
                        .filter(partition ->
                                before.getOrDefault(partition, Long.MAX_VALUE) < starts.getOrDefault(partition, 0L)),
                "Consumers with auto.offset.reset=none fail until 'millrace group reset'. Raise retention.ms to avoid this.");
        List<TopicPartition> behind = partitions.stream()
                .filter(partition -> next.applyAsLong(partition) < ends.getOrDefault(partition, 0L))
                .sorted(Comparator.comparing(TopicPartition::toString))
                .toList();
        if (behind.isEmpty()) {
            return all.isEmpty() ? "The group has no offsets and no partitions." : "The group has read all records.";
        }

        pause(observation);
        Map<TopicPartition, Long> after = group.offsets(admin);
        Map<TopicPartition, Long> stable = offsets(partitions, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
        List<TopicPartition> stuck = behind.stream()
                .filter(partition -> Objects.equals(before.get(partition), after.get(partition)))
                .toList();
        if (group.isStandalone() && !stuck.isEmpty()) {
            return withoutMembers(stuck, reported);
        }
        diagnosis.addForAny(
                Level.ERROR,
                "Partitions with unread records and no consumer",
                stuck.stream().filter(partition -> !owners.containsKey(partition)),
                "Start a consumer of the group that subscribes to these topics.");
        List<TopicPartition> owned = stuck.stream().filter(owners::containsKey).toList();
        owned.stream()
                .limit(PARTITIONS_MAX)
                .forEach(partition -> explain(
                        partition,
                        Objects.requireNonNull(owners.get(partition)),
                        next.applyAsLong(partition),
                        stable.getOrDefault(partition, 0L),
                        ends.getOrDefault(partition, 0L),
                        reported));
        diagnosis.addForAny(
                Level.WARNING,
                "Further partitions without a new commit",
                owned.stream().skip(PARTITIONS_MAX),
                "");
        return "The group advances in all partitions with lag. 'millrace group lag --watch' shows whether it catches up.";
    }

    /** Flink commits at its checkpoints, which can be minutes apart. */
    private String withoutMembers(List<TopicPartition> unchanged, ReportedLag reported) {
        diagnosis.addForAny(
                Level.WARNING,
                "Partitions with unread records and no new commit",
                unchanged.stream().filter(partition -> {
                    LagRow row = reported.rows().get(partition);
                    return row == null || row.lagMs() < 0 || row.lagMs() > BrokerChecks.LAG_MAX.toMillis();
                }),
                "Their consumers have stopped, or commit rarely (--observe waits longer).");
        return "Some partitions had no new commit, but their unread records are less than "
                + BrokerChecks.LAG_MAX.toMinutes() + " min old.";
    }

    /** Without a report, one offset behind the committed one can be a transaction marker, which consumers never get. */
    private void explain(
            TopicPartition partition, Member owner, long next, long stable, long end, ReportedLag reported) {
        String standstill = owner.clientId() + " at " + owner.host().replace("/", "") + " has " + partition
                + ", but stays at offset " + next + " of " + end + '.';
        if (stable < end && next + 1 >= stable) {
            diagnosis.error(
                    "An open transaction holds back read_committed consumers of " + partition + " at offset " + stable
                            + '.',
                    "Find it with 'millrace transaction list', and end it with 'millrace transaction abort'.");
        } else if (next + 1 == end
                && reported.at(partition, next).filter(row -> row.lagMs() > 0).isEmpty()) {
            diagnosis.warning(
                    standstill,
                    "This is harmless if the last offset is a transaction marker. " + inspect(partition, next));
        } else if (group.type() == GroupType.SHARE) {
            diagnosis.error(
                    "No member has acknowledged offset " + next + " of " + partition + ", which ends at " + end + '.',
                    "A member is slow or keeps releasing the record. 'millrace group describe' counts the locked records. "
                            + inspect(partition, next));
        } else {
            diagnosis.error(
                    standstill,
                    "It fails on a record, is slow, or commits rarely (--observe waits longer). "
                            + inspect(partition, next));
        }
    }

    private static String inspect(TopicPartition partition, long offset) {
        return "Show the next record: millrace consume " + partition.topic() + " -p " + partition.partition()
                + " --from " + offset + " -n 1 -e";
    }

    private void pause(Duration observation) {
        progress.accept("Waiting " + observation.toSeconds() + " s for commits");
        try {
            Thread.sleep(observation);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    private Set<TopicPartition> withLeader(Set<TopicPartition> partitions) {
        Set<TopicPartition> led = new HashSet<>();
        // A task of Kafka Streams can have a number that one of its topics has no partition for.
        Set<TopicPartition> offline = new HashSet<>();
        await(admin.describeTopics(partitions.stream()
                                .map(TopicPartition::topic)
                                .distinct()
                                .toList())
                        .allTopicNames())
                .forEach((name, topic) -> topic.partitions()
                        .forEach(each -> (each.leader() == null ? offline : led)
                                .add(new TopicPartition(name, each.partition()))));
        led.retainAll(partitions);
        diagnosis.addForAny(
                Level.ERROR,
                "Partitions without a leader",
                partitions.stream().filter(offline::contains),
                "Start the brokers that are down; 'millrace doctor' names them.");
        return led;
    }

    private Map<TopicPartition, Long> offsets(
            Set<TopicPartition> partitions, OffsetSpec spec, IsolationLevel isolation) {
        Map<TopicPartition, OffsetSpec> request =
                partitions.stream().collect(Collectors.toMap(partition -> partition, _ -> spec));
        return await(admin.listOffsets(request, new ListOffsetsOptions(isolation))
                        .all())
                .entrySet()
                .stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().offset()));
    }

    private String quotas() {
        Set<String> members = group.members().stream()
                .map(member -> member.clientId() + member.host())
                .collect(Collectors.toSet());
        Stream<String> throttled = BrokerChecks.read(admin, Subject.CLIENTS, "", ClientRow.class).rows().stream()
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
