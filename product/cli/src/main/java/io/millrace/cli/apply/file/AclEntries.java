package io.millrace.cli.apply.file;

import io.millrace.cli.acl.AclRole;
import io.millrace.insight.change.AclText;
import io.millrace.security.acl.AclPatterns;
import io.millrace.security.acl.SubjectAcls;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Reads and writes the entries of ACLs. An entry stands for each of its operations on each of its resources. */
final class AclEntries {
    private static final String ANY = "*";
    private static final String SUBJECT = "subject";
    private static final Map<ResourceType, String> FIELDS = new EnumMap<>(Map.of(
            ResourceType.TOPIC, "topic",
            ResourceType.GROUP, "group",
            ResourceType.TRANSACTIONAL_ID, "transactionalId",
            ResourceType.USER, "user",
            ResourceType.DELEGATION_TOKEN, "delegationToken"));
    private static final List<AclOperation> OPERATIONS = Stream.of(AclOperation.values())
            .filter(operation -> operation != AclOperation.ANY && !operation.isUnknown())
            .toList();

    private AclEntries() {}

    static List<AclBinding> read(YamlValue entry) {
        YamlValue principal = entry.as(FileShape.ACL).require("principal");
        if (principal.text().indexOf(':') <= 0) {
            throw principal.invalid("a type and a name, such as User:ann or Group:billing");
        }
        entry.exclude("role", "operations");
        entry.exclude("prefix", "operations", "patternType");
        AclPermissionType access = entry.find("access")
                .map(value -> value.choice(List.of(AclPermissionType.ALLOW, AclPermissionType.DENY)))
                .orElse(AclPermissionType.ALLOW);
        String host = entry.find("host").map(YamlValue::word).orElse(ANY);
        List<ResourcePattern> resources = resources(entry);
        Optional<AclRole> role = entry.find("role").map(value -> value.choice(List.of(AclRole.values())));
        Function<ResourcePattern, List<AclOperation>> operations;
        if (role.isPresent()) {
            checkRole(entry, role.get(), access, resources);
            entry.find("prefix")
                    .ifPresent(prefixes -> prefixes.oneOrMore()
                            .forEach(prefix -> resources.addAll(role.get().granted(prefix.word()))));
            operations = role.get()::operations;
        } else {
            List<AclOperation> named = entry
                    .find("operations")
                    .orElseThrow(() -> entry.error("The ACL needs 'role', or 'operations' such as [read, write]."))
                    .oneOrMore()
                    .stream()
                    .map(value -> value.choice(OPERATIONS))
                    .toList();
            operations = _ -> named;
        }
        if (resources.isEmpty()) {
            throw entry.error(
                    "The ACL needs a resource: topic, group, transactionalId, subject, cluster, or a role's prefix.");
        }
        return resources.stream()
                .flatMap(resource -> operations.apply(resource).stream()
                        .map(operation -> new AclBinding(
                                resource, new AccessControlEntry(principal.text(), host, operation, access))))
                .toList();
    }

    private static void checkRole(
            YamlValue entry, AclRole role, AclPermissionType access, List<ResourcePattern> resources) {
        if (access == AclPermissionType.DENY) {
            throw entry.require("role").error("A role only allows. To deny, write operations such as [read].");
        }
        if (entry.find("prefix").isPresent() && role.lacksGroups(resources)) {
            throw entry.require("role")
                    .error(
                            "A reader needs 'group', because it can move the offsets and take the jobs of its consumer groups."
                                    + " Name the prefix of the reader's own team, such as group: analysts.*");
        }
        for (ResourcePattern resource : resources) {
            if (role.operations(resource).isEmpty()) {
                throw entry.require("role")
                        .error("The role " + AclText.word(role) + " has no operation on " + AclText.resource(resource)
                                + ". Give that an ACL with operations.");
            }
        }
    }

    private static List<ResourcePattern> resources(YamlValue entry) {
        Optional<PatternType> chosen = entry.find("patternType")
                .map(value -> value.choice(List.of(PatternType.LITERAL, PatternType.PREFIXED)));
        BiFunction<ResourceType, String, ResourcePattern> pattern = (type, name) ->
                chosen.map(each -> new ResourcePattern(type, name, each)).orElseGet(() -> AclPatterns.of(type, name));
        List<ResourcePattern> resources = new ArrayList<>();
        FIELDS.forEach((type, field) -> names(entry, field).forEach(name -> resources.add(pattern.apply(type, name))));
        names(entry, SUBJECT)
                .forEach(name -> resources.add(pattern.apply(ResourceType.TOPIC, SubjectAcls.PREFIX + name)));
        entry.find("cluster").ifPresent(flag -> {
            flag.requireTrue();
            resources.add(pattern.apply(ResourceType.CLUSTER, Resource.CLUSTER_NAME));
        });
        return resources;
    }

    private static Stream<String> names(YamlValue entry, String field) {
        return entry.find(field).stream()
                .flatMap(value -> value.oneOrMore().stream())
                .map(YamlValue::word);
    }

    /** Writes one entry for the operations of a principal on a resource. */
    static List<Map<String, Object>> write(Collection<AclBinding> acls) {
        Map<Map<String, Object>, List<String>> operations = new LinkedHashMap<>();
        for (AclBinding acl : AclText.sorted(acls)) {
            Map<String, Object> entry = new LinkedHashMap<>();
            entry.put("principal", acl.entry().principal());
            if (acl.entry().permissionType() == AclPermissionType.DENY) {
                entry.put("access", AclText.word(AclPermissionType.DENY));
            }
            putResource(entry, acl.pattern());
            if (!acl.entry().host().equals(ANY)) {
                entry.put("host", acl.entry().host());
            }
            operations
                    .computeIfAbsent(entry, _ -> new ArrayList<>())
                    .add(AclText.word(acl.entry().operation()));
        }
        List<Map<String, Object>> entries = new ArrayList<>();
        operations.forEach((fields, names) -> {
            entries.add(new LinkedHashMap<>(fields));
            entries.getLast().put("operations", names);
        });
        return entries;
    }

    private static void putResource(Map<String, Object> entry, ResourcePattern resource) {
        boolean isPrefix = resource.patternType() == PatternType.PREFIXED;
        String field = FIELDS.get(resource.resourceType());
        String name = resource.name() + (isPrefix ? ANY : "");
        if (field == null) {
            entry.put("cluster", true);
        } else if (AclPatterns.of(resource.resourceType(), name).equals(resource)) {
            Optional<String> subject =
                    SubjectAcls.subject(resource.resourceType(), name).filter(each -> !each.isBlank());
            entry.put(subject.isPresent() ? SUBJECT : field, subject.orElse(name));
            return;
        } else {
            entry.put(field, resource.name());
        }
        if (field != null || isPrefix) {
            entry.put("patternType", AclText.word(resource.patternType()));
        }
    }
}
