package io.millrace.api.admin;

import io.millrace.metadata.state.ClusterKeyRotation;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.Optional;

/** Starts and describes the rotation of the cluster key. No call carries a key. */
public final class KeyRotationCalls {
    /** Starts a rotation, unless one is running. The brokers finish it by themselves. */
    public static final OperationType<Empty, Status> ROTATE =
            OperationType.json("RotateClusterKey", Empty.class, Status.class);

    public static final OperationType<Empty, Status> DESCRIBE =
            OperationType.json("DescribeKeyRotation", Empty.class, Status.class);

    /**
     * @param rotation empty if the key has never been rotated
     * @param obstacle says why no rotation can start; empty if one can
     * @param hasAuthority whether the file with the key also has the private key of the cluster's own certificate authority
     */
    public record Status(Optional<ClusterKeyRotation> rotation, Optional<String> obstacle, boolean hasAuthority) {}

    private KeyRotationCalls() {}
}
