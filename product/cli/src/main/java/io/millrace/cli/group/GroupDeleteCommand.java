package io.millrace.cli.group;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.report.AdminChangeFacts;
import io.millrace.cli.report.GroupLagReader;
import io.millrace.insight.change.Removals;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace group delete}. */
@Command(name = "delete", header = "Delete a group, or only its offsets in one topic.", footer = """
    Examples:
      millrace group delete billing
      millrace group delete billing --topic orders-v1\
    """)
final class GroupDeleteCommand extends AdminCommand {
    @Parameters(paramLabel = "GROUP", description = "Id of the group.")
    String group = "";

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description =
                    "Delete only the offsets in this topic, which the group no longer reads. Consumers of other topics can keep running.")
    @Nullable
    String topic;

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Override
    protected void run(Admin admin) {
        if (topic != null) {
            deleteOffsets(admin, topic);
            return;
        }
        if (!isConfirmed(confirmation, () -> change(admin))) {
            return;
        }
        try {
            await(
                    admin.deleteConsumerGroups(List.of(group)).all(),
                    GroupIdNotFoundException.class,
                    CliException.groupNotFound(group));
        } catch (GroupNotEmptyException e) {
            throw CliException.failed("Group '" + group + "' has members. Stop its consumers first.", e);
        } catch (PolicyViolationException e) {
            throw CliException.failed(
                    "Cannot delete group " + group
                            + ", because this cluster is a standby, and its copy keeps the group. Delete a group of the primary there.",
                    e);
        }
        printResult("Deleted group " + group + ".", "group", group, "deleted", true);
    }

    private void deleteOffsets(Admin admin, String name) {
        GroupLagReader found = find(admin);
        var offsets = found.offsets();
        offsets.keySet().removeIf(partition -> !partition.topic().equals(name));
        if (offsets.isEmpty()) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "Group '" + group + "' has no offsets in topic '" + name
                            + "'. 'millrace group describe GROUP' shows its topics.");
        }
        if (isConfirmed(
                confirmation, () -> Removals.ofOffsets(new AdminChangeFacts(admin), group, committed(offsets)))) {
            CoordinatorClient.change(
                    client, admin, group, found.isShare(), writer -> writer.delete(name, offsets.keySet()));
            printResult(
                    "Deleted the offsets of group " + group + " in topic " + name + '.',
                    "group",
                    group,
                    "topic",
                    name,
                    "deletedOffsets",
                    offsets.size());
        }
    }

    private GroupLagReader find(Admin admin) {
        return GroupLagReader.find(admin, group).orElseThrow(() -> CliException.groupNotFound(group));
    }

    private String change(Admin admin) {
        return Removals.ofGroup(
                new AdminChangeFacts(admin), group, committed(find(admin).offsets()));
    }

    private static Map<TopicPartition, Long> committed(Map<TopicPartition, @Nullable OffsetAndMetadata> offsets) {
        Map<TopicPartition, Long> committed = new HashMap<>();
        offsets.forEach((partition, at) ->
                Optional.ofNullable(at).ifPresent(found -> committed.put(partition, found.offset())));
        return committed;
    }
}
