package io.millrace.cli.acl;

import io.millrace.api.admin.UserGroupsReport;
import io.millrace.cli.command.AdminCommand;
import io.millrace.insight.change.AclText;
import io.millrace.metadata.access.UserGroups;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace acl list}. */
@Command(name = "list", header = "List ACLs, all or those for some users, resources and operations.", footer = """
        Examples:
          millrace acl list
          millrace acl list --user ann --json\
        """)
final class AclListCommand extends AdminCommand {
    @Mixin
    AclOptions options = new AclOptions();

    @Override
    protected void run(Admin admin) {
        Set<AclBinding> acls = new LinkedHashSet<>();
        for (AclBindingFilter filter : AclFilters.of(options)) {
            acls.addAll(await(admin.describeAcls(filter).values()));
        }
        warnOfInactiveGroups(admin, UserGroups.namedIn(acls));
        if (json) {
            AclText.sorted(acls).forEach(acl -> printJson(AclListing.json(acl)));
        } else {
            print(acls.isEmpty() ? "No ACLs: 'millrace acl add' creates them.\n" : AclListing.table(acls));
        }
    }

    private void warnOfInactiveGroups(Admin admin, Set<String> named) {
        if (!named.isEmpty()) {
            UserGroupsReport groups = UserGroupsReport.of(operations(admin));
            var warnings = groups.warnings();
            groups.inactive().stream()
                    .filter(named::contains)
                    .forEach(group -> warnings.apply(group).ifPresent(this::warn));
        }
    }
}
