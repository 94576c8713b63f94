package io.millrace.console.access;

import io.millrace.api.admin.UserGroupsReport;
import io.millrace.console.view.Basis;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.insight.change.Removals;
import io.millrace.security.acl.AclPatterns;
import io.millrace.security.acl.Principals;
import io.millrace.security.acl.SubjectAcls;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Lists, adds and removes ACLs. */
public record AclsPage(ConsoleView view) {
    private static final short VERSION = 3;

    /** An ACL cannot change, but only be removed. */
    private static final Basis BASIS = Basis.of("The ACL");

    public JsonObject list(ConsoleRequest request) {
        Function<String, @Nullable String> warnings = warnings();
        List<JsonObject> rows = view.acls().stream()
                .filter(acl -> request.finds(acl.entry().principal())
                        || request.finds(acl.pattern().name()))
                .sorted(Comparator.comparing((AclBinding acl) -> acl.entry().principal())
                        .thenComparing(AclBinding::toString))
                .map(acl -> json(acl)
                        .put(
                                "warning",
                                AclPatterns.warning(acl.pattern())
                                        .orElse(warnings.apply(acl.entry().principal()))))
                .toList();
        return JsonObject.of(rows).put("enforced", view.enforcesAcls());
    }

    /** Returns the function that explains why a principal probably matches no client. */
    private Function<String, @Nullable String> warnings() {
        var ofGroups = UserGroupsReport.of(view.operations()).warnings();
        return principal -> Principals.warning(principal, ofGroups).orElse(null);
    }

    private static JsonObject json(AclBinding acl) {
        return new JsonObject()
                .put("principal", acl.entry().principal())
                .put("host", acl.entry().host())
                .put("operation", acl.entry().operation())
                .put("permission", acl.entry().permissionType())
                .put("type", acl.pattern().resourceType())
                .put("name", acl.pattern().name())
                .put(
                        "subject",
                        SubjectAcls.subject(
                                        acl.pattern().resourceType(),
                                        acl.pattern().name())
                                .orElse(null))
                .put(BASIS)
                .put("pattern", acl.pattern().patternType());
    }

    public JsonObject add(ConsoleRequest request) throws ConsoleException, IOException {
        var create = new CreateAclsRequestData().setCreations(List.of(CreateAclsRequest.aclCreation(entered(request))));
        var result = view.send(VERSION, create, new CreateAclsResponseData())
                .results()
                .getFirst();
        ConsoleException.requireNoError(result.errorCode(), result.errorMessage());
        return new JsonObject()
                .put(
                        "warnings",
                        Stream.ofNullable(warnings().apply(request.text("principal")))
                                .toList());
    }

    public JsonObject remove(ConsoleRequest request) throws ConsoleException, IOException {
        view.requireOnCluster(AclOperation.ALTER);
        AclBinding acl = binding(request);
        if (request.find(Basis.FIELD).isPresent()) {
            (view.acls().contains(acl) ? BASIS : Basis.absent(BASIS.subject())).requireUnchanged(request);
        }
        if (request.isPreview()) {
            return JsonObject.question(Removals.ofAcls(List.of(acl)));
        }
        var delete =
                new DeleteAclsRequestData().setFilters(List.of(DeleteAclsRequest.deleteAclsFilter(acl.toFilter())));
        var result = view.send(VERSION, delete, new DeleteAclsResponseData())
                .filterResults()
                .getFirst();
        ConsoleException.requireNoError(result.errorCode(), result.errorMessage());
        return new JsonObject();
    }

    /** The ACL that a user has entered: as in commands, a name that ends with an asterisk is a prefix, whatever pattern is chosen. */
    private static AclBinding entered(ConsoleRequest request) throws ConsoleException {
        AclBinding exact = binding(request);
        String name = exact.pattern().name();
        AclBinding acl = name.endsWith(ResourcePattern.WILDCARD_RESOURCE)
                ? new AclBinding(AclPatterns.of(exact.pattern().resourceType(), name), exact.entry())
                : exact;
        ConsoleException.requireNone(AclPatterns.refusal(acl));
        return acl;
    }

    private static ResourcePattern subjects(String name, PatternType pattern) {
        return name.equals(ResourcePattern.WILDCARD_RESOURCE)
                ? AclPatterns.of(ResourceType.TOPIC, SubjectAcls.PREFIX + name)
                : new ResourcePattern(ResourceType.TOPIC, SubjectAcls.PREFIX + name, pattern);
    }

    private static AclBinding binding(ConsoleRequest request) throws ConsoleException {
        try {
            boolean isSubject = request.text("type").equals("SUBJECT");
            ResourceType type = isSubject ? ResourceType.TOPIC : ResourceType.valueOf(request.text("type"));
            String name = type == ResourceType.CLUSTER
                    ? request.find("name").orElse(Resource.CLUSTER_NAME)
                    : request.text("name");
            PatternType pattern = PatternType.valueOf(request.find("pattern").orElse("LITERAL"));
            return new AclBinding(
                    isSubject ? subjects(name, pattern) : new ResourcePattern(type, name, pattern),
                    new AccessControlEntry(
                            request.text("principal"),
                            request.find("host").orElse("*"),
                            AclOperation.valueOf(request.text("operation")),
                            AclPermissionType.valueOf(request.find("permission").orElse("ALLOW"))));
        } catch (IllegalArgumentException e) {
            throw new ConsoleException("Invalid ACL: " + e.getMessage());
        }
    }
}
