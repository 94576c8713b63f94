package io.millrace.standby.operation;

import io.millrace.api.standby.ProbeClusterCall;
import io.millrace.api.standby.ProbeClusterCall.Result;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.standby.link.LinkSettings;
import io.millrace.standby.link.WayBack;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;

/** Lets the primary of this standby connect to it now. The caller does not get the logins of the link. */
public record CheckWayBackOperation(MetadataLog metadata) implements Operation<Empty, Result> {
    /** More than the primary needs for its attempt, and less than the default timeout of a command. */
    private static final int TIMEOUT_MS = 9_000;

    @Override
    public OperationType<Empty, Result> type() {
        return ProbeClusterCall.WAY_BACK;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER, AclOperation.ALTER_CONFIGS);
    }

    @Override
    public List<String> audited(Empty request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Result> run(OperationContext context, Empty request) {
        ClusterImage image = CommandResults.latestImage(metadata).join();
        StandbyLink link =
                StandbyMarks.link(image).orElseThrow(() -> new InvalidRequestException("This cluster is no standby"));
        return CompletableFuture.completedFuture(new Result(problem(image, link)));
    }

    private static String problem(ClusterImage image, StandbyLink link) {
        try (ClusterLogs primary = LinkSettings.connect(link.primary(), TIMEOUT_MS)) {
            return WayBack.problem(primary.admin(), WayBack.request(image, link));
        } catch (KafkaException e) {
            return ProbeClusterOperation.failure(link.primaryAddress(), e);
        }
    }
}
