package io.millrace.cli.group;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.cli.report.GroupLagReader;
import io.millrace.system.UntrustedText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace group describe}. */
@Command(name = "describe", header = "Show the members, committed offsets and lag of a group.", footer = """
    Examples:
      millrace group describe billing
      millrace group describe billing --json\
    """)
final class GroupDescribeCommand extends AdminCommand {

    @Parameters(paramLabel = "GROUP", description = "Id of the group.")
    String group = "";

    @Override
    protected void run(Admin admin) {
        ConsumerGroupDescription description;
        try {
            description = describeConsumerGroup(admin, group);
        } catch (GroupIdNotFoundException e) {
            printShareGroup(admin);
            return;
        }
        Map<TopicPartition, Progress> progress = progress(admin, description);
        printTextOrJson(text(description, progress), toJson(description, progress));
    }

    private void printShareGroup(Admin admin) {
        ShareGroupDescription description;
        try {
            description = await(
                    admin.describeShareGroups(List.of(group)).describedGroups().get(group));
        } catch (GroupIdNotFoundException e) {
            printStreamsGroup(admin);
            return;
        }
        var report = ShareGroupReport.of(admin, this::warn, description);
        printTextOrJson(report.text(), report.json());
    }

    private void printStreamsGroup(Admin admin) {
        StreamsGroupReport report = StreamsGroupReport.of(
                admin,
                this::warn,
                await(
                        admin.describeStreamsGroups(List.of(group))
                                .describedGroups()
                                .get(group),
                        GroupIdNotFoundException.class,
                        CliException.groupNotFound(group)));
        printTextOrJson(report.text(), report.json());
    }

    private Map<TopicPartition, Progress> progress(Admin admin, ConsumerGroupDescription description) {

        Map<TopicPartition, MemberDescription> owners = new HashMap<>();
        for (MemberDescription member : description.members()) {
            member.assignment().topicPartitions().forEach(partition -> owners.put(partition, member));
        }
        Map<TopicPartition, Progress> progress = new LinkedHashMap<>();
        new GroupLagReader(admin, group, false)
                .positions(owners.keySet(), this::warn)
                .forEach((partition, at) ->
                        progress.put(partition, new Progress(at.offset(), at.end(), at.lag(), owners.get(partition))));
        return progress;
    }

    private String text(ConsumerGroupDescription description, Map<TopicPartition, Progress> progress) {
        String header = "Group " + group + "  state " + description.groupState() + "  members "
                + description.members().size() + "  assignor " + Table.printable(assignor(description)) + "\n\n";
        if (progress.isEmpty()) {
            return header + "The group has no committed offsets and no assigned partitions.\n";
        }
        var table = new Table("TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "MEMBER", "HOST");
        progress.forEach((partition, at) -> table.row(
                partition.topic(),
                partition.partition(),
                at.committed(),
                at.end(),
                at.lag(),
                at.owner() == null ? null : at.owner().clientId(),
                at.owner() == null ? null : at.owner().host()));
        return header + table.text() + (description.groupState() == GroupState.STABLE ? leftTopics(progress) : "");
    }

    /** Names the topics of which no member has a partition. Their lag would grow for ever. */
    private String leftTopics(Map<TopicPartition, Progress> progress) {
        Set<String> left =
                progress.keySet().stream().map(TopicPartition::topic).collect(Collectors.toCollection(TreeSet::new));
        progress.forEach((partition, at) -> {
            if (at.owner() != null) {
                left.remove(partition.topic());
            }
        });
        return left.isEmpty()
                ? ""
                : "\nNo member reads " + String.join(", ", left)
                        + ". If the group has left a topic for good, run: millrace group delete "
                        + UntrustedText.shellWord(group) + " --topic TOPIC\n";
    }

    private Map<String, @Nullable Object> toJson(
            ConsumerGroupDescription description, Map<TopicPartition, Progress> progress) {
        List<Map<String, @Nullable Object>> partitions = new ArrayList<>();
        progress.forEach((partition, at) -> partitions.add(toJson(partition, at)));
        return JsonText.object(
                "group", group,
                "state", description.groupState().toString(),
                "assignor", assignor(description),
                "members", description.members().size(),
                "partitions", partitions);
    }

    private static Map<String, @Nullable Object> toJson(TopicPartition partition, Progress at) {
        Map<String, @Nullable Object> fields = JsonText.object(
                "topic", partition.topic(),
                "partition", partition.partition(),
                "committed", at.committed(),
                "end", at.end(),
                "lag", at.lag());
        if (at.owner() != null) {
            fields.put("member", at.owner().consumerId());
            fields.put("host", at.owner().host());
        }
        return fields;
    }

    private static String assignor(ConsumerGroupDescription description) {
        String assignor = description.partitionAssignor();
        return assignor == null || assignor.isEmpty() ? "-" : assignor;
    }

    /** The group's offsets in one partition. Null where unknown. */
    private record Progress(
            @Nullable Long committed,
            @Nullable Long end,
            @Nullable Long lag,
            @Nullable MemberDescription owner) {}
}
