package io.millrace.cli.doctor;

import static io.millrace.cli.command.AdminCommand.describePartitions;

import io.millrace.api.queues.ShareCounts;
import io.millrace.api.queues.ShareWaits;
import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.report.LogOffsets;
import io.millrace.cli.report.ReportedLag;
import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.insight.verdict.GroupChecks;
import io.millrace.insight.verdict.GroupFacts.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/** Reads the offsets of a group twice, with a pause for its commits. */
record GroupObserver(Admin admin, ExaminedGroup group, Consumer<String> progress) {
    GroupChecks.Observation observe(Duration time) {
        ReportedLag reported = ReportedLag.read(admin, group.id());
        Map<TopicPartition, Long> before = group.offsets(admin);
        Set<TopicPartition> all = new HashSet<>(before.keySet());
        all.addAll(group.facts().owners().keySet());
        Set<TopicPartition> led = new HashSet<>();
        Set<TopicPartition> leaderless = new HashSet<>();
        List<String> topics = all.stream().map(TopicPartition::topic).distinct().toList();
        describePartitions(admin, topics).forEach((id, info) -> (info.leader() == null ? leaderless : led).add(id));
        // A queue reads all partitions of its topics. A task of Kafka Streams can have a number that one of its
        // topics has no partition for.
        if (group.facts().type() != GroupType.SHARE) {
            led.retainAll(all);
            leaderless.retainAll(all);
        }
        var logs = new LogOffsets(admin, led);
        Map<TopicPartition, Range> ranges = logs.ranges();
        List<Progress> known = compare(ranges, reported, before, before);
        if (known.stream().anyMatch(Progress::isBehind)) {
            pause(time);
            known = compare(ranges, reported, before, group.offsets(admin));
        }
        Map<TopicPartition, Long> stable = logs.reader().list(led, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
        Map<TopicPartition, ShareWaits> waits = group.facts().type() == GroupType.SHARE
                ? AdminCommand.operations(admin)
                        .find(ShareCounts.TYPE, new ShareCounts.Request(group.id(), List.copyOf(led)))
                        .map(ShareCounts::waitsByPartition)
                        .orElse(Map.of())
                : Map.of();
        return new GroupChecks.Observation(known, leaderless, Set.of(), id -> stable.getOrDefault(id, 0L), waits);
    }

    private static List<Progress> compare(
            Map<TopicPartition, Range> ranges,
            ReportedLag reported,
            Map<TopicPartition, Long> before,
            Map<TopicPartition, Long> after) {
        List<Progress> known = new ArrayList<>();
        ranges.forEach((id, log) -> {
            long committed = before.getOrDefault(id, after.getOrDefault(id, -1L));
            long next = reported.firstUnread(id, committed, log.start());
            long lagMs = reported.at(id, next).map(LagRow::lagMs).orElse(-1L);
            known.add(new Progress(id, log, committed, next, lagMs, Objects.equals(before.get(id), after.get(id))));
        });
        return known;
    }

    private void pause(Duration observation) {
        progress.accept("Waiting " + observation.toSeconds() + " s for commits (--observe waits longer)");
        try {
            Thread.sleep(observation);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }
}
