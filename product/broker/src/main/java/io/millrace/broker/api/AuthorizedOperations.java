package io.millrace.broker.api;

import java.util.List;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Operations that a client may perform on a resource, as a bit field (KIP-430). Every client has full access, so these
 * are all operations of the resource type.
 */
public final class AuthorizedOperations {
    /** Value of the field if the client did not request it. */
    static final int OMITTED = Integer.MIN_VALUE;

    public static final int CLUSTER = bits(List.of(
            AclOperation.CREATE,
            AclOperation.ALTER,
            AclOperation.DESCRIBE,
            AclOperation.CLUSTER_ACTION,
            AclOperation.DESCRIBE_CONFIGS,
            AclOperation.ALTER_CONFIGS,
            AclOperation.IDEMPOTENT_WRITE));

    public static final int TOPIC = bits(List.of(
            AclOperation.READ,
            AclOperation.WRITE,
            AclOperation.CREATE,
            AclOperation.DELETE,
            AclOperation.ALTER,
            AclOperation.DESCRIBE,
            AclOperation.DESCRIBE_CONFIGS,
            AclOperation.ALTER_CONFIGS));

    public static final int GROUP = bits(List.of(
            AclOperation.READ,
            AclOperation.DELETE,
            AclOperation.DESCRIBE,
            AclOperation.DESCRIBE_CONFIGS,
            AclOperation.ALTER_CONFIGS));

    private AuthorizedOperations() {}

    public static int ifRequested(int operations, boolean requested) {
        return requested ? operations : OMITTED;
    }

    private static int bits(List<AclOperation> operations) {
        return operations.stream().mapToInt(operation -> 1 << operation.code()).reduce(0, (a, b) -> a | b);
    }
}
