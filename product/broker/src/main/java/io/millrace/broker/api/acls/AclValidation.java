package io.millrace.broker.api.acls;

import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Rejects ACLs and filters that have no meaning, as Kafka does. */
final class AclValidation {
    private AclValidation() {}

    /** @throws InvalidRequestException if the ACL cannot be created */
    static void check(AclBinding acl) {
        ResourcePattern pattern = acl.pattern();
        AccessControlEntry entry = acl.entry();
        if (pattern.resourceType() == ResourceType.UNKNOWN || pattern.resourceType() == ResourceType.ANY) {
            throw new InvalidRequestException("Invalid resourceType " + pattern.resourceType());
        }
        if (pattern.patternType() != PatternType.LITERAL && pattern.patternType() != PatternType.PREFIXED) {
            throw new InvalidRequestException("Invalid patternType " + pattern.patternType());
        }
        if (entry.operation() == AclOperation.UNKNOWN || entry.operation() == AclOperation.ANY) {
            throw new InvalidRequestException("Invalid operation " + entry.operation());
        }
        if (entry.permissionType() != AclPermissionType.ALLOW && entry.permissionType() != AclPermissionType.DENY) {
            throw new InvalidRequestException("Invalid permissionType " + entry.permissionType());
        }
        checkName(pattern);
        if (entry.principal().indexOf(':') <= 0) {
            throw new InvalidRequestException("Could not parse principal from `" + entry.principal()
                    + "` (no colon is present separating the principal type from the principal name)");
        }
    }

    private static void checkName(ResourcePattern pattern) {
        if (pattern.name().isEmpty()) {
            throw new InvalidRequestException("Invalid empty resource name");
        }
        if (pattern.resourceType() == ResourceType.CLUSTER && !pattern.name().equals(Resource.CLUSTER_NAME)) {
            throw new InvalidRequestException(
                    "The only valid name for the CLUSTER resource is " + Resource.CLUSTER_NAME);
        }
    }

    /** @throws InvalidRequestException if the filter has values that this broker does not know */
    static void check(AclBindingFilter filter) {
        if (filter.isUnknown()) {
            throw new InvalidRequestException(
                    "The filter has an unknown resource type, pattern type, operation or" + " permission type.");
        }
    }
}
