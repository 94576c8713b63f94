package io.millrace.cli.user;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ExitCode;
import io.millrace.insight.change.Removals;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace user delete}. */
@Command(
        name = "delete",
        header = "Delete a user.",
        description = "The brokers close the user's connections, and remove it from its groups.",
        footer = """
            Example:
              millrace user delete ann\
            """)
final class UserDeleteCommand extends AdminCommand {
    @Parameters(paramLabel = "NAME", description = "Name of the user.")
    String name = "";

    @Option(names = "--force", description = "Allow deleting the last user, after which nobody can log in.")
    boolean force;

    @Mixin
    Confirmation confirmation = new Confirmation();

    /** The last user is also the one who runs this command. */
    static void requireOtherUser(String name, Collection<String> users) {
        if (users.stream().allMatch(name::equals)) {
            throw CliException.failed(
                    "'" + name + "' is the last user. Create another one first, or nobody can log in. --force deletes"
                            + " the last user anyway.");
        }
    }

    @Override
    protected void run(Admin admin) {
        List<String> users = await(admin.describeUserScramCredentials().users());
        if (!users.contains(name)) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "User '" + name + "' does not exist. List the users with 'millrace user list'.");
        }
        if (!force) {
            requireOtherUser(name, users);
        }
        if (isConfirmed(confirmation, () -> Removals.ofUser(name))) {
            PasswordRequests.delete(admin, name);
            printResult("Deleted user " + name + ".", "user", name, "deleted", true);
        }
    }
}
