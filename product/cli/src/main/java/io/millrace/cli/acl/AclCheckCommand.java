package io.millrace.cli.acl;

import io.millrace.api.admin.UserGroupsReport;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.client.ResourceReader;
import io.millrace.client.SuperUsers;
import io.millrace.insight.change.AclText;
import io.millrace.metadata.access.UserGroups;
import io.millrace.protocol.TokenPrincipal;
import io.millrace.security.acl.AclDecision;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.ClientAccess;
import io.millrace.security.acl.Principals;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace acl check}: decides as the brokers do. */
@Command(
        name = "check",
        header = "Tell whether a user may do something, and which rule decides.",
        description = """
        The user has the groups of 'millrace user groups', and those of --token-group.
        With --principal Group:NAME, the answer is for a member without ACLs of its own.\
        """,
        footer = """
        Examples:
          millrace acl check --user ann --topic orders --write
          millrace acl check --user ann --token-group /billing --topic orders --read\
        """)
final class AclCheckCommand extends AdminCommand {
    @Mixin
    AclOptions options = new AclOptions();

    @Option(
            names = "--token-group",
            paramLabel = "GROUP",
            description = "A group in the user's token. Can be repeated.")
    List<String> tokenGroups = new ArrayList<>();

    @Override
    protected void run(Admin admin) {
        KafkaPrincipal principal = Principals.parse(options.requirePrincipal());
        List<AclBinding> questions = options.requireAcls(AclPermissionType.ALLOW);
        warnOfUnusedPrincipal(admin, principal.toString());
        UserGroupsReport groups = UserGroupsReport.of(operations(admin));
        var warnings = groups.warnings();
        Stream.concat(tokenGroups.stream(), groups.groupsOf(principal.getName()).stream())
                .distinct()
                .forEach(group -> warnings.apply(group).ifPresent(this::warn));
        var access =
                new ClientAccess(authorizer(admin, groups), login(principal), options.host == null ? "" : options.host);
        for (AclBinding question : questions) {
            ResourcePattern resource = question.pattern();
            AclOperation operation = question.entry().operation();
            report(
                    principal,
                    operation,
                    resource,
                    AclText.subject(resource)
                            .map(subject -> access.decideOnSubject(operation, subject))
                            .orElseGet(() -> access.decide(operation, resource.resourceType(), resource.name())));
        }
    }

    private KafkaPrincipal login(KafkaPrincipal principal) {
        List<String> groups = new ArrayList<>(tokenGroups);
        return switch (principal.getPrincipalType()) {
            case KafkaPrincipal.USER_TYPE -> new TokenPrincipal(principal.getName(), "", groups);
            case UserGroups.TYPE -> {
                groups.add(principal.getName());
                yield TokenPrincipal.anyMemberOf(groups);
            }
            default -> principal;
        };
    }

    private static Authorizer authorizer(Admin admin, UserGroupsReport groups) {
        Collection<AclBinding> acls = new ResourceReader(admin).acls();
        Authorizer authorizer = new Authorizer();
        authorizer.configure(new Authorizer.Settings(
                SuperUsers.of(admin).stream().map(Principals::parse).collect(Collectors.toSet()), false, false));
        authorizer.update(
                acls, groups.isSupported() ? UserGroups.of(groups.byUser(), groups.inactive()) : null, !acls.isEmpty());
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
                    "group", decision.group(),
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
            case SUPER_USER ->
                decision.group() == null
                        ? principal + " is a super user."
                        : "The members of Group:" + decision.group() + " are super users.";
            case NOT_ENFORCED -> "The cluster has no ACLs and no super users yet, so every client has full access.";
            case ANONYMOUS_BROKER -> "The brokers of the cluster do not authenticate.";
            case NO_ACL_FOR_RESOURCE -> "No ACL exists for the resource.";
            case NOT_GRANTED, ACL -> "No ACL allows it. 'millrace acl add' with the same options does.";
        };
    }
}
