package io.millrace.cli.acl;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ExitCode;
import io.millrace.insight.change.AclText;
import io.millrace.insight.change.Removals;
import io.millrace.system.Amounts;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace acl remove}. */
@Command(name = "remove", header = "Remove ACLs.", description = """
            Removes every ACL that matches all the options given, and shows them. With --role,
            those ACLs stay that the user needs for another role, or for other topics.
            If the role stays on a resource for other topics, the exit code is 1.\
            """, footer = """
        Examples:
          millrace acl remove --user ann --topic 'orders*' --write
          millrace acl remove --user ann --role writer --prefix billing.
          millrace acl remove --user ann\
        """)
final class AclRemoveCommand extends AdminCommand {
    private static final int NAMED_MAX = 5;

    @Mixin
    AclOptions options = new AclOptions();

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Override
    protected void run(Admin admin) {
        if (options.principalOrNull() == null && options.resources().isEmpty()) {
            throw CliException.usage("Which ACLs? Give at least a user or a resource, such as --user ann.");
        }
        Optional<RoleRemoval> ofRole = Optional.ofNullable(options.role).map(role -> plan(admin, role));
        List<AclBindingFilter> filters = ofRole.map(removal ->
                        removal.removed().stream().map(AclBinding::toFilter).toList())
                .orElseGet(() -> AclFilters.of(options));
        if (!isConfirmed(confirmation, () -> change(admin, filters))) {
            return;
        }
        Collection<AclBinding> removed = await(admin.deleteAcls(filters).all());
        for (AclBinding acl : AclText.sorted(removed)) {
            printTextOrJson("Removed " + AclText.line(acl) + "\n", AclListing.json(acl));
        }
        ofRole.ifPresent(AclRemoveCommand::requireNoneKept);
        if (removed.isEmpty()) {
            throw noMatch();
        }
    }

    private static String change(Admin admin, List<AclBindingFilter> filters) {
        List<AclBinding> matching = await(
                        admin.describeAcls(AclBindingFilter.ANY).values())
                .stream()
                .filter(acl -> filters.stream().anyMatch(filter -> filter.matches(acl)))
                .toList();
        if (matching.isEmpty()) {
            throw noMatch();
        }
        return Removals.ofAcls(matching);
    }

    private static CliException noMatch() {
        return new CliException(ExitCode.NOT_FOUND, "No ACL matches: 'millrace acl list' shows those there are.");
    }

    private RoleRemoval plan(Admin admin, AclRole role) {
        List<AclBinding> grant = options.requireRole(role);
        var ofPrincipal = new AccessControlEntryFilter(
                options.requirePrincipal(), grant.getFirst().entry().host(), AclOperation.ANY, AclPermissionType.ALLOW);
        return RoleRemoval.of(
                role,
                grant,
                options.resources(),
                await(admin.describeAcls(new AclBindingFilter(ResourcePatternFilter.ANY, ofPrincipal))
                        .values()));
    }

    /** The other ACLs are removed first, so that a revocation takes effect as far as it is certain. */
    private static void requireNoneKept(RoleRemoval removal) {
        if (removal.kept().isEmpty()) {
            return;
        }
        var text = new StringJoiner(" ");
        removal.kept()
                .forEach((resource, topics) -> text.add("The role stays on " + AclText.resource(resource)
                        + ", because it may be needed for "
                        + Amounts.firstOf(topics.stream().map(AclText::resource).toList(), NAMED_MAX) + '.'));
        throw CliException.failed(text + " To remove it there too, run the command with only that resource.");
    }
}
