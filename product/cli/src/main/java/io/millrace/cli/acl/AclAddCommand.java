package io.millrace.cli.acl;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.client.SuperUsers;
import io.millrace.insight.change.AclText;
import io.millrace.security.acl.AclPatterns;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace acl add}. */
@Command(name = "add", header = "Let a user or a group do something, or forbid it.", description = """
            From the first ACL on, users can do only what ACLs allow. If the cluster has no
            super user then, whoever adds the first ACL becomes one.\
            """, footer = """
        Examples:
          millrace acl add --principal Group:billing --role owner --prefix billing.
          millrace acl add --user bi --role reader --topic 'billing.*' --group 'bi.*'
          millrace acl add --user ann --topic 'orders*' --read --write
          millrace acl add --user ann --topic orders --group billing --read
          millrace acl add --user ann --subject 'com.acme.*' --write
          millrace acl add --user '*' --topic secrets --read --deny\
        """)
final class AclAddCommand extends AdminCommand {
    @Mixin
    AclOptions options = new AclOptions();

    @Option(names = "--deny", description = "Forbid it, even if another ACL allows it.")
    boolean deny;

    @Override
    protected void run(Admin admin) {
        List<AclBinding> acls = options.requireAcls(deny ? AclPermissionType.DENY : AclPermissionType.ALLOW);
        requireAsMeant(acls);
        Set<String> before = SuperUsers.of(admin);
        await(admin.createAcls(acls).all());
        warnOfUnusedPrincipal(admin, options.requirePrincipal());
        if (json) {
            AclText.sorted(acls).forEach(acl -> printJson(AclListing.json(acl)));
            return;
        }
        AclText.sorted(acls).forEach(acl -> print("Added " + AclText.line(acl) + "\n"));
        if (before.isEmpty()) {
            print("This is the first ACL. Super users, who may do everything: "
                    + String.join(", ", SuperUsers.of(admin)) + ". All others now need ACLs.\n");
        }
    }

    private void requireAsMeant(List<AclBinding> acls) {
        acls.forEach(acl -> AclPatterns.refusal(acl).ifPresent(reason -> {
            throw CliException.usage(reason);
        }));
        if (options.role != null && options.prefix != null && options.role.lacksGroups(options.resources())) {
            throw CliException.usage(
                    "Which consumer groups may the reader use? It can move their offsets and take their jobs."
                            + " Add --group with the prefix of the reader's own team, such as --group 'analysts.*'.");
        }
    }
}
