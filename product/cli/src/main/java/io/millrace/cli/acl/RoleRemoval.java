package io.millrace.cli.acl;

import io.millrace.insight.change.AclText;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Decides which ACLs go when a role is taken away. Brokers do not store which grant has created an ACL, so it infers the other grants
 * from the principal's ACLs.
 *
 * @param kept the resources whose ACLs stay, each with the topics of another grant that may need it
 */
record RoleRemoval(List<AclBinding> removed, Map<ResourcePattern, List<ResourcePattern>> kept) {
    /**
     * @param grant the ACLs that {@code acl add} creates for the same options
     * @param named the resources that the options name, apart from those of a prefix
     * @param present the ACLs that allow something to the grant's principal and host
     */
    static RoleRemoval of(
            AclRole role, List<AclBinding> grant, Collection<ResourcePattern> named, Collection<AclBinding> present) {
        Map<ResourcePattern, Set<AclOperation>> held = present.stream()
                .collect(Collectors.groupingBy(
                        AclBinding::pattern,
                        Collectors.mapping(acl -> acl.entry().operation(), Collectors.toSet())));
        Set<ResourcePattern> ending =
                grant.stream().map(AclBinding::pattern).collect(Collectors.toCollection(LinkedHashSet::new));
        Set<ResourcePattern> granted = held.keySet().stream()
                .filter(resource -> has(role, resource, held))
                .collect(Collectors.toSet());
        List<ResourcePattern> others = AclText.sorted(present).stream()
                .map(AclBinding::pattern)
                .distinct()
                .filter(resource -> granted.contains(resource) && !ending.contains(resource))
                .toList();
        boolean endsTopics = ending.stream().anyMatch(RoleRemoval::isTopic);

        Map<ResourcePattern, List<ResourcePattern>> kept = new LinkedHashMap<>();
        for (ResourcePattern resource : ending) {
            List<ResourcePattern> topics = endsTopics && granted.contains(resource)
                    ? dependents(role, resource, named.contains(resource), others)
                    : List.of();
            if (!topics.isEmpty()) {
                kept.put(resource, topics);
            }
        }
        List<AclBinding> removed = grant.stream()
                .filter(acl -> !kept.containsKey(acl.pattern()))
                .filter(acl -> Stream.of(AclRole.values())
                        .noneMatch(other -> other != role
                                && has(other, acl.pattern(), held)
                                && other.operations(acl.pattern())
                                        .contains(acl.entry().operation())))
                .toList();
        return new RoleRemoval(removed, kept);
    }

    /** The first operation of a role gives the access. DescribeConfigs may follow, and belongs to several roles. */
    private static boolean has(AclRole role, ResourcePattern resource, Map<ResourcePattern, Set<AclOperation>> held) {
        List<AclOperation> operations = role.operations(resource);
        return !operations.isEmpty() && held.getOrDefault(resource, Set.of()).contains(operations.getFirst());
    }

    /**
     * Returns the topics of other grants that may need a resource: those that have no group, transactional id or subject of their own
     * name. A resource of a prefix belongs to that team, so it stays only if those topics have no other, and a subject never.
     */
    private static List<ResourcePattern> dependents(
            AclRole role, ResourcePattern resource, boolean isNamed, List<ResourcePattern> others) {
        if (isTopic(resource) || (isSubject(resource) && !isNamed)) {
            // Another prefix can have it too, as the dead-letter topics of an owner.
            return others.stream()
                    .filter(other -> !isNamed && ofSameName(role, other).contains(resource))
                    .toList();
        }
        List<ResourcePattern> topics =
                others.stream().filter(RoleRemoval::isTopic).toList();
        Set<ResourcePattern> served = new HashSet<>();
        boolean hasSubstitute = false;
        for (ResourcePattern other : others) {
            if (other.resourceType() == resource.resourceType() && isSubject(other) == isSubject(resource)) {
                List<ResourcePattern> own = ofSameName(role, other);
                served.addAll(own);
                hasSubstitute |= topics.stream().noneMatch(own::contains);
            }
        }
        return hasSubstitute && !isNamed
                ? List.of()
                : topics.stream().filter(topic -> !served.contains(topic)).toList();
    }

    /** The resources that the role has for a prefix, or the topic of the same name. */
    private static List<ResourcePattern> ofSameName(AclRole role, ResourcePattern resource) {
        String name = AclText.subject(resource).orElse(resource.name());
        return resource.patternType() == PatternType.PREFIXED
                ? role.resources(name)
                : List.of(new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL));
    }

    private static boolean isTopic(ResourcePattern resource) {
        return resource.resourceType() == ResourceType.TOPIC && !isSubject(resource);
    }

    private static boolean isSubject(ResourcePattern resource) {
        return AclText.subject(resource).isPresent();
    }
}
