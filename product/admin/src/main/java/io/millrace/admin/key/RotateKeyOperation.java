package io.millrace.admin.key;

import io.millrace.api.admin.KeyRotationCalls;
import io.millrace.api.admin.KeyRotationCalls.Status;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.state.ClusterKeyRotation;
import io.millrace.metadata.state.StateScope.Single;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;

/** Starts a rotation of the cluster key, unless one is running. The {@link RotationDriver} does the rest. */
public record RotateKeyOperation(LocalKeys keys) implements Operation<Empty, Status> {
    private static final long LATEST_SECONDS_MAX = 10;

    @Override
    public OperationType<Empty, Status> type() {
        return KeyRotationCalls.ROTATE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(Empty request) {
        return List.of("cluster key");
    }

    @Override
    public CompletableFuture<Status> run(OperationContext context, Empty request) {
        // An outdated image would let a rotation that has ended pass for this one, so a failure to catch up fails the
        // call.
        ClusterImage image = keys.metadata()
                .latest()
                .orTimeout(LATEST_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
        RotationRules.obstacle(image.featureLevel(), image.brokers().values()).ifPresent(obstacle -> {
            throw new InvalidRequestException(obstacle);
        });
        Optional<ClusterKeyRotation> last = image.state().get(StateParts.KEY_ROTATION);
        ClusterKeyRotation rotation = RotationRules.start(last, image.brokers().keySet(), System.currentTimeMillis());
        if (last.equals(Optional.of(rotation))) {
            return CompletableFuture.completedFuture(keys.status());
        }
        return context.submit(new ChangeState(StateParts.KEY_ROTATION.set(Single.KEY, rotation)))
                .thenApply(_ -> {
                    var _ = context.changed("cluster", "key", "rotation " + rotation.number() + " started");
                    return keys.status();
                });
    }
}
