package io.millrace.cli.acl;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.migration.admin.SuperUsers;
import io.millrace.security.acl.AclDecision;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.ClientAccess;
import io.millrace.security.acl.Principals;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace acl check}: decides as the brokers do. */
@Command(name = "check", header = "Tell whether a user may do something, and which rule decides.", footer = """
        Example:
          millrace acl check --user ann --topic orders --write\
        """)
final class AclCheckCommand extends AdminCommand {
    @Mixin
    AclOptions options = new AclOptions();

    @Override
    protected void run(Admin admin) {
        KafkaPrincipal principal = Principals.parse(options.requirePrincipal());
        warnOfUnusedPrincipal(principal.toString());
        var resources = options.requireResources();
        var operations = options.requireOperations();
        Authorizer authorizer =
                authorizer(await(admin.describeAcls(AclBindingFilter.ANY).values()), SuperUsers.of(admin));
        String host = options.host == null ? "" : options.host;
        ClientAccess access = new ClientAccess(authorizer, principal, host);
        for (ResourcePattern resource : resources) {
            for (AclOperation operation : operations) {
                report(
                        principal,
                        operation,
                        resource,
                        AclText.subject(resource)
                                .map(subject -> access.decideOnSubject(operation, subject))
                                .orElseGet(() -> authorizer.decide(
                                        principal, host, operation, resource.resourceType(), resource.name())));
            }
        }
    }

    private static Authorizer authorizer(Collection<AclBinding> acls, Set<String> superUsers) {
        Authorizer authorizer = new Authorizer();
        authorizer.configure(new Authorizer.Settings(
                superUsers.stream().map(Principals::parse).collect(Collectors.toSet()), false, false));
        authorizer.update(acls, !acls.isEmpty());
        return authorizer;
    }

    private void report(
            KafkaPrincipal principal, AclOperation operation, ResourcePattern resource, AclDecision decision) {
        if (json) {
            printJson(JsonText.object(
                    "principal", principal.toString(),
                    "operation", AclText.word(operation),
                    "resource", AclText.resource(resource),
                    "allowed", decision.allowed(),
                    "reason", reason(principal, decision)));
        } else {
            print((decision.allowed() ? "Allowed: " : "Denied: ") + principal + ", " + AclText.word(operation) + " on "
                    + AclText.resource(resource) + ". " + reason(principal, decision) + "\n");
        }
    }

    static String reason(KafkaPrincipal principal, AclDecision decision) {
        AclBinding rule = decision.rule();
        if (rule != null) {
            return "This ACL decides: " + AclText.line(rule);
        }
        return switch (decision.reason()) {
            case SUPER_USER -> principal + " is a super user.";
            case NOT_ENFORCED -> "The cluster has no ACLs and no super users yet, so every client has full access.";
            case ANONYMOUS_BROKER -> "The brokers of the cluster do not authenticate.";
            case NO_ACL_FOR_RESOURCE -> "No ACL exists for the resource.";
            case NOT_GRANTED, ACL -> "No ACL allows it. 'millrace acl add' with the same options does.";
        };
    }
}
