package io.millrace.cli.acl;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.millrace.insight.change.AclText;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.security.acl.AclPatterns;
import io.millrace.security.acl.SubjectAcls;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** The usual ACLs of one kind of client. Brokers know only the ACLs. */
public enum AclRole {
    VIEWER,
    READER,
    WRITER,
    OWNER;

    /** Empty if the role needs nothing on such a resource. */
    public List<AclOperation> operations(ResourcePattern resource) {
        ResourceType type = resource.resourceType();
        boolean isSubject = AclText.subject(resource).isPresent();
        boolean isTransaction = type == ResourceType.TRANSACTIONAL_ID;
        if (type == ResourceType.CLUSTER) {
            return List.of();
        }
        return switch (this) {
            case VIEWER -> withConfigs(DESCRIBE, !isSubject && !isTransaction);
            case READER -> isTransaction ? List.of() : withConfigs(READ, !isSubject);
            case WRITER -> type == ResourceType.GROUP ? List.of() : withConfigs(WRITE, !isSubject && !isTransaction);
            case OWNER -> List.of(ALL);
        };
    }

    /**
     * The resources that a prefix grants. A reader gets no consumer groups: Read on a group also moves its offsets and takes its jobs, and
     * the groups of a prefix are those of the team that owns it.
     */
    public List<ResourcePattern> granted(String prefix) {
        return resources(prefix).stream()
                .filter(resource -> this != READER || resource.resourceType() != ResourceType.GROUP)
                .toList();
    }

    /** Whether a grant with a prefix and these further resources would leave a reader unable to consume in a group. */
    public boolean lacksGroups(List<ResourcePattern> named) {
        return this == READER && named.stream().noneMatch(resource -> resource.resourceType() == ResourceType.GROUP);
    }

    /** The resources whose names begin with a prefix. An owner also gets the topics that {@code queue create} chooses for dead letters, and their subjects. */
    public List<ResourcePattern> resources(String prefix) {
        String names = prefix.endsWith("*") ? prefix : prefix + '*';
        List<ResourcePattern> resources = new ArrayList<>(List.of(
                AclPatterns.of(ResourceType.TOPIC, names),
                AclPatterns.of(ResourceType.GROUP, names),
                AclPatterns.of(ResourceType.TRANSACTIONAL_ID, names),
                AclPatterns.of(ResourceType.TOPIC, SubjectAcls.PREFIX + names)));
        if (this == OWNER) {
            resources.add(AclPatterns.of(ResourceType.TOPIC, TeamLimits.DEAD_LETTERS + names));
            resources.add(AclPatterns.of(ResourceType.TOPIC, SubjectAcls.PREFIX + TeamLimits.DEAD_LETTERS + names));
        }
        return resources;
    }

    private static List<AclOperation> withConfigs(AclOperation operation, boolean hasConfigs) {
        return hasConfigs ? List.of(operation, DESCRIBE_CONFIGS) : List.of(operation);
    }
}
