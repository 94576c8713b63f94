package io.millrace.cli.user;

import io.millrace.api.admin.UserGroupsReport;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.insight.change.InvalidChangeException;
import io.millrace.insight.change.NewNames;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.security.acl.InvisibleCharacters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace user groups}. */
@Command(name = "groups", header = "Show or change the groups of users.", description = """
        A user has the ACLs of Group:NAME for each of its groups. It needs no password: for
        a client certificate, give the name that ACLs use. The groups of a token are added
        at each login, and are not shown here.\
        """, footer = """
        Examples:
          millrace user groups
          millrace user groups ann --add billing --remove shop
          millrace user groups 'CN=app,O=acme' --add billing\
        """)
final class UserGroupsCommand extends AdminCommand {
    @Parameters(paramLabel = "NAME", arity = "0..1", description = "Name of the user. Default: all that have a group.")
    @Nullable
    String name;

    @Option(names = "--add", paramLabel = "GROUP", description = "Add the user to a group. Can be repeated.")
    List<String> add = new ArrayList<>();

    @Option(names = "--remove", paramLabel = "GROUP", description = "Remove the user from a group. Can be repeated.")
    List<String> remove = new ArrayList<>();

    @Override
    protected void run(Admin admin) {
        if (!add.isEmpty() || !remove.isEmpty()) {
            if (name == null) {
                throw CliException.usage("Whose groups? Give the name of a user.");
            }
            change(operations(admin), name);
        }
        UserGroupsReport report = UserGroupsReport.of(operations(admin));
        notes(report, add).forEach(this::warn);
        Map<String, List<String>> users =
                name == null ? new TreeMap<>(report.byUser()) : Map.of(name, report.groupsOf(name));
        var table = new Table("USER", "GROUPS");
        users.forEach((user, groups) -> table.row(user, groups.isEmpty() ? null : String.join(",", groups)));
        if (json) {
            users.forEach((user, groups) -> printJson(JsonText.object("user", user, "groups", groups)));
        } else {
            print(
                    users.isEmpty()
                            ? "No user has a group. Add one with 'millrace user groups NAME --add GROUP'.\n"
                            : table.text());
        }
    }

    private void change(OperationClient operations, String user) {
        InvalidChangeException.requireNone(NewNames.memberRefusal(user)
                .filter(_ -> !add.isEmpty())
                .or(() -> InvisibleCharacters.problem(add.stream())));
        List<String> present =
                remove.isEmpty() ? List.of() : UserGroupsReport.of(operations).groupsOf(user);
        for (String group : remove) {
            if (!present.contains(group)) {
                throw new CliException(
                        ExitCode.NOT_FOUND,
                        "User '" + user + "' is not in group '" + group
                                + "', so nothing was changed. Only the identity provider can change the groups of a token.");
            }
        }
        operations.call(UserGroupsReport.ALTER, UserGroupsReport.Change.ofUser(user, add, remove));
    }

    /** Tells if a group that a user has joined gives it nothing, or everything. */
    static List<String> notes(UserGroupsReport report, List<String> joined) {
        var warnings = report.warnings();
        return joined.stream()
                .flatMap(group -> warnings
                        .apply(group)
                        .or(() -> Optional.of("The members of Group:" + group + " are super users.")
                                .filter(_ -> report.superGroups().contains(group)))
                        .stream())
                .toList();
    }
}
