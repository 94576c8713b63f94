package io.millrace.cli.acl;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import java.util.Collection;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace acl remove}. */
@Command(
        name = "remove",
        header = "Remove ACLs.",
        description = "Removes every ACL that matches all the options given, and shows them.",
        footer = """
        Examples:
          millrace acl remove --user ann --topic 'orders*' --write
          millrace acl remove --user ann\
        """)
final class AclRemoveCommand extends AdminCommand {
    @Mixin
    AclOptions options = new AclOptions();

    @Override
    protected void run(Admin admin) {
        if (options.principalOrNull() == null && options.resources().isEmpty()) {
            throw CliException.usage("Which ACLs? Give at least a user or a resource, such as --user ann.");
        }
        Collection<AclBinding> removed =
                await(admin.deleteAcls(AclFilters.of(options)).all());
        if (removed.isEmpty()) {
            throw new CliException(ExitCode.NOT_FOUND, "No ACL matches: 'millrace acl list' shows those there are.");
        }
        for (AclBinding acl : AclText.sorted(removed)) {
            printTextOrJson("Removed " + AclText.line(acl) + "\n", AclText.json(acl));
        }
    }
}
