package io.millrace.cli.acl;

import io.millrace.api.admin.UserGroupsReport;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.client.ResourceReader;
import io.millrace.insight.change.AclText;
import io.millrace.metadata.access.UserGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace acl activate}. */
@Command(name = "activate", header = "Let the older ACLs of a group begin to match.", description = """
        ACLs for Group:NAME that were stored before feature level 10, or were copied from a
        cluster without groups, match no client until this command activates their group.
        The same holds for a group that was in super.users before that level.\
        """, footer = """
        Examples:
          millrace acl activate
          millrace acl activate payments --execute\
        """)
final class AclActivateCommand extends AdminCommand {
    @Parameters(paramLabel = "GROUP", arity = "0..*", description = "Names of groups. Default: all inactive ones.")
    List<String> names = new ArrayList<>();

    @Mixin
    Confirmation.WithExecute confirmation = new Confirmation.WithExecute();

    @Override
    protected void run(Admin admin) {
        UserGroupsReport report = UserGroupsReport.of(operations(admin));
        List<String> groups = names.isEmpty() ? report.inactive() : names;
        for (String group : groups) {
            if (!report.inactive().contains(group)) {
                throw new CliException(
                        ExitCode.NOT_FOUND,
                        "Group:" + group + " is not inactive. 'millrace acl activate' lists those that are.");
            }
        }
        Map<String, List<AclBinding>> acls = AclText.sorted(new ResourceReader(admin).acls()).stream()
                .collect(Collectors.groupingBy(acl -> acl.entry().principal()));
        List<Rights> rights = groups.stream()
                .map(group -> new Rights(
                        group,
                        acls.getOrDefault(UserGroups.principal(group).toString(), List.of()),
                        report.superGroups().contains(group)))
                .toList();
        boolean activates = !groups.isEmpty() && !confirmation.isDryRun();
        if (activates) {
            confirmation.ask(() -> rights.stream().map(each -> each.text(false)).collect(Collectors.joining()));
            operations(admin)
                    .call(UserGroupsReport.ALTER, new UserGroupsReport.Change(Map.of(), Map.of(), groups, List.of()));
        }
        rights.forEach(each -> printTextOrJson(each.text(activates), each.json(activates)));
        if (!json && !activates) {
            print(
                    groups.isEmpty()
                            ? "No group is inactive.\n"
                            : "Nothing has changed. Remove the ACLs that are outdated, and run this again with "
                                    + confirmation.executeOption() + ".\n");
        }
    }

    /** What the members of a group get. */
    private record Rights(String group, List<AclBinding> acls, boolean isSuperUser) {
        String text(boolean isActive) {
            var text = new StringBuilder(
                    "The members of Group:" + Table.printable(group) + (isActive ? " now have:\n" : " would get:\n"));
            text.append(isSuperUser ? "  full access, because the group is in super.users\n" : "");
            acls.forEach(acl -> text.append("  ").append(AclText.line(acl)).append('\n'));
            return text.toString();
        }

        Map<String, @Nullable Object> json(boolean isActive) {
            return JsonText.object(
                    "group",
                    group,
                    "active",
                    isActive,
                    "superUser",
                    isSuperUser,
                    "acls",
                    acls.stream().map(AclListing::json).toList());
        }
    }
}
