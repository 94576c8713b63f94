package io.millrace.cli.group;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace group delete}. */
@Command(name = "delete", header = "Delete a group and its committed offsets.", footer = """
    Example:
      millrace group delete billing\
    """)
final class GroupDeleteCommand extends AdminCommand {
    @Parameters(paramLabel = "GROUP", description = "Id of the group.")
    String group = "";

    @Override
    protected void run(Admin admin) {
        try {
            await(
                    admin.deleteConsumerGroups(List.of(group)).all(),
                    GroupIdNotFoundException.class,
                    CliException.groupNotFound(group));
        } catch (GroupNotEmptyException e) {
            throw CliException.failed("Group '" + group + "' has members. Stop its consumers first.", e);
        }
        printResult("Deleted group " + group + ".", "group", group, "deleted", true);
    }
}
