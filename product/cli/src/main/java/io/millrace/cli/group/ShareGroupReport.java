package io.millrace.cli.group;

import io.millrace.api.queues.DeadLetterReport;
import io.millrace.api.queues.ShareCounts;
import io.millrace.api.queues.ShareWaits;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.cli.report.GroupLagReader;
import io.millrace.cli.report.GroupLagReader.Position;
import io.millrace.client.ClusterAdmin;
import io.millrace.system.Amounts;
import io.millrace.system.UntrustedText;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * What {@code millrace group describe} shows of a share group: where it is in each partition, how many records wait or
 * are being processed, and how many members read the partition.
 */
record ShareGroupReport(
        ShareGroupDescription group,
        Map<TopicPartition, Position> offsets,
        Map<TopicPartition, ShareCounts.Counts> counts,
        Map<TopicPartition, ShareWaits> waits,

        Optional<DeadLetterReport.Row> deadLetters) {
    static ShareGroupReport of(Admin admin, Consumer<String> warnings, ShareGroupDescription group) {
        String groupId = group.groupId();
        Map<TopicPartition, Position> offsets = new GroupLagReader(admin, groupId, true).positions(Set.of(), warnings);
        ShareCounts counts = ClusterAdmin.operations(admin)
                .find(ShareCounts.TYPE, new ShareCounts.Request(groupId, List.copyOf(offsets.keySet())))
                .orElse(new ShareCounts(List.of(), List.of()));
        if (!counts.missingBrokers().isEmpty() && counts.rows().size() < offsets.size()) {
            warnings.accept("Cannot get the locked records from the brokers " + counts.missingBrokers()
                    + ". See: millrace cluster status");
        }
        return new ShareGroupReport(
                group,
                offsets,
                counts.byPartition(),
                counts.waitsByPartition(),
                DeadLetterReport.of(ClusterAdmin.operations(admin), groupId));
    }

    private long members(TopicPartition partition) {
        return group.members().stream()
                .map(member -> member.assignment().topicPartitions())
                .filter((Set<TopicPartition> partitions) -> partitions.contains(partition))
                .count();
    }

    private @Nullable Long count(TopicPartition partition, ToLongFunction<ShareCounts.Counts> value) {
        ShareCounts.Counts field = counts.get(partition);
        return field == null ? null : value.applyAsLong(field);
    }

    String text() {
        String header = "Group " + group.groupId() + "  type share  state " + group.groupState() + "  members "
                + group.members().size() + '\n'
                + deadLetters.map(ShareGroupReport::deadLetterText).orElse("") + '\n';
        if (offsets.isEmpty()) {
            return header + "The group has not read any partition. To count its backlog, run: millrace queue create "
                    + UntrustedText.shellWord(group.groupId()) + " --topic TOPIC\n";
        }
        var table = new Table("TOPIC", "PARTITION", "START", "UNFINISHED", "MEMBERS", "LOCKED", "DELIVERED", "WAITING");
        offsets.forEach((partition, at) -> table.row(
                partition.topic(),
                partition.partition(),
                at.offset(),
                at.lag(),
                members(partition),
                count(partition, ShareCounts.Counts::locked),
                count(partition, ShareCounts.Counts::delivered),
                count(partition, ShareCounts.Counts::waiting)));
        return header + table.text() + (waits.isEmpty() ? "" : waitsText());
    }

    private static String deadLetterText(DeadLetterReport.Row letters) {
        if (letters.topic().isEmpty()) {
            return letters.refusal().isEmpty()
                    ? "No dead-letter topic: records that Kafka's clients give up are dropped.\n"
                    : "No dead-letter topic: jobs that were given up stay unfinished. "
                            + Table.printable(letters.refusal()) + '\n';
        }
        return "Dead letters in " + letters.topic() + ": " + (letters.isComplete() ? "" : "at least ") + letters.count()
                + '\n' + (letters.problem().isEmpty() ? "" : "New ones wait. " + letters.problem() + '\n')
                + (letters.refusal().isEmpty() ? "" : "New ones wait. " + Table.printable(letters.refusal()) + '\n');
    }

    private static Map<String, @Nullable Object> deadLetterJson(DeadLetterReport.Row letters) {
        return JsonText.object(
                "topic",
                letters.topic(),
                "count",
                letters.count(),
                "complete",
                letters.isComplete(),
                "problem",
                letters.problem().isEmpty() ? null : letters.problem(),
                "refusal",
                letters.refusal().isEmpty() ? null : letters.refusal());
    }

    private String waitsText() {
        var times = new Table("TOPIC", "PARTITION", "RETRYING", "DELAYED", "HELD", "NEXT DUE", "LAST DUE", "LIMIT");
        var keys = new Table("TOPIC", "PARTITION", "KEY", "HELD", "BY OFFSET", "FAILURES", "DUE");
        waits.forEach((id, each) -> {
            times.row(
                    id.topic(),
                    id.partition(),
                    each.retrying(),
                    each.delayed(),
                    each.held(),
                    time(each.nextDueMs()),
                    time(each.lastDueMs()),
                    each.limit() == ShareWaits.Limit.NONE
                            ? null
                            : each.limit().name().toLowerCase(Locale.ROOT));
            each.keys()
                    .forEach(key -> keys.row(
                            id.topic(),
                            id.partition(),
                            key.key(),
                            key.held(),
                            key.offset(),
                            key.failures(),
                            time(key.dueMs())));
        });
        boolean hasKeys = waits.values().stream().anyMatch(each -> each.held() > 0);
        return "\nWaiting for a time or a key:\n" + times.text()
                + (hasKeys ? "\nKeys that hold others up:\n" + keys.text() : "");
    }

    private static @Nullable String time(long epochMs) {
        return epochMs < 0 ? null : Amounts.time(epochMs);
    }

    Map<String, @Nullable Object> json() {
        List<Map<String, @Nullable Object>> partitions = offsets.entrySet().stream()
                .map(entry -> JsonText.object(
                        "topic",
                        entry.getKey().topic(),
                        "partition",
                        entry.getKey().partition(),
                        "start",
                        entry.getValue().offset(),
                        "unfinished",
                        entry.getValue().lag(),
                        "members",
                        members(entry.getKey()),
                        "locked",
                        count(entry.getKey(), ShareCounts.Counts::locked),
                        "delivered",
                        count(entry.getKey(), ShareCounts.Counts::delivered),
                        "waiting",
                        count(entry.getKey(), ShareCounts.Counts::waiting),
                        "waits",
                        waits.get(entry.getKey())))
                .toList();
        return JsonText.object(
                "group", group.groupId(),
                "type", "share",
                "state", group.groupState().toString(),
                "members", group.members().size(),
                "deadLetters",
                        deadLetters
                                .filter(row -> !row.topic().isEmpty())
                                .map(ShareGroupReport::deadLetterJson)
                                .orElse(null),
                "partitions", partitions);
    }
}
