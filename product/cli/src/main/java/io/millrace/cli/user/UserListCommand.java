package io.millrace.cli.user;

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
        if (json) {
            users.forEach((name, user) -> printJson(JsonText.object("user", name, "mechanisms", mechanisms(user))));
        } else {
            print(table(users));
        }
    }

    private static String table(Map<String, UserScramCredentialsDescription> users) {
        if (users.isEmpty()) {
            return "There are no users. Create one with 'millrace user create NAME'.\n";
        }
        var table = new Table("USER", "MECHANISMS");
        users.forEach((name, user) -> table.row(name, mechanisms(user)));
        return table.text();
    }

    private static String mechanisms(UserScramCredentialsDescription user) {
        return user.credentialInfos().stream()
                .map(credential -> credential.mechanism().mechanismName())
                .collect(Collectors.joining(","));
    }
}
