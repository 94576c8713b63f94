package io.millrace.cli.user;

import io.millrace.api.admin.UserGroupsReport;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.UserScramCredentialsDescription;
import picocli.CommandLine.Command;

/** {@code millrace user list}. */
@Command(name = "list", header = "List users.", footer = """
    Examples:
      millrace user list
      millrace user list --json\
    """)
final class UserListCommand extends AdminCommand {
    @Override
    protected void run(Admin admin) {
        Map<String, UserScramCredentialsDescription> users =
                new TreeMap<>(await(admin.describeUserScramCredentials().all()));
        UserGroupsReport groups = UserGroupsReport.of(operations(admin));
        if (json) {
            users.forEach((name, user) -> printJson(
                    JsonText.object("user", name, "mechanisms", mechanisms(user), "groups", groups.groupsOf(name))));
        } else {
            print(table(users, groups));
        }
    }

    private static String table(Map<String, UserScramCredentialsDescription> users, UserGroupsReport groups) {
        if (users.isEmpty()) {
            return "There are no users. Create one with 'millrace user create NAME'.\n";
        }
        var table = new Table("USER", "MECHANISMS", "GROUPS");
        users.forEach((name, user) -> table.row(
                name,
                mechanisms(user),
                groups.groupsOf(name).isEmpty() ? null : String.join(",", groups.groupsOf(name))));
        return table.text();
    }

    private static String mechanisms(UserScramCredentialsDescription user) {
        return user.credentialInfos().stream()
                .map(credential -> credential.mechanism().mechanismName())
                .collect(Collectors.joining(","));
    }
}
