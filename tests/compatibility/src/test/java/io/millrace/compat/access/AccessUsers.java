package io.millrace.compat.access;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.TWO_PHASE_COMMIT;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Two users for each permission: one who has nothing else, and one who lacks nothing else. Their ACLs are for names that begin with "a-";
 * nobody but the super user has access to other names.
 */
final class AccessUsers {
    static final String SUPER_USER = "admin";
    static final String NOBODY = "nobody";

    private static final Map<ResourceType, List<AclOperation>> PERMISSIONS = new EnumMap<>(Map.of(
            TOPIC,
            List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS),
            GROUP,
            List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS),
            CLUSTER,
            List.of(CREATE, DELETE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE),
            TRANSACTIONAL_ID,
            List.of(WRITE, DESCRIBE, TWO_PHASE_COMMIT)));

    private AccessUsers() {}

    /** The ACLs of each user. */
    static Map<String, List<AclBinding>> all() {
        var users = new LinkedHashMap<String, List<AclBinding>>();
        users.put(NOBODY, List.of());
        PERMISSIONS.forEach((type, operations) -> operations.forEach(operation -> {
            var name = type + "-" + operation;
            users.put("only-" + name, List.of(acl("only-" + name, type, operation, AclPermissionType.ALLOW)));
            var others = new ArrayList<AclBinding>();
            PERMISSIONS
                    .keySet()
                    .forEach(each -> others.add(acl("without-" + name, each, ALL, AclPermissionType.ALLOW)));
            others.add(acl("without-" + name, type, operation, AclPermissionType.DENY));
            users.put("without-" + name, others);
        }));
        return users;
    }

    private static AclBinding acl(
            String user, ResourceType type, AclOperation operation, AclPermissionType permission) {
        var pattern = type == CLUSTER
                ? new ResourcePattern(type, Resource.CLUSTER_NAME, PatternType.LITERAL)
                : new ResourcePattern(type, "a-", PatternType.PREFIXED);
        return new AclBinding(pattern, new AccessControlEntry("User:" + user, "*", operation, permission));
    }
}
