package io.millrace.admin;

import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.command.MoveRequestCommands;
import io.millrace.metadata.move.MoveRequest;
import io.millrace.metadata.move.MoveRequest.Progress;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Reports the progress of drains and rebalances. */
public record DescribeMovesOperation(MetadataLog metadata) implements Operation<Empty, DescribeMovesOperation.Plans> {
    public static final OperationType<Empty, Plans> TYPE =
            OperationType.json("DescribeMoves", Empty.class, Plans.class);

    /**
     * @param version of the metadata, which another broker may not have reached yet
     * @param supported always true. The commands of the previous release move the replicas themselves without it
     * @param byBroker the latest plan for each {@link io.millrace.metadata.move.MovePlan#broker}, the oldest first
     */
    public record Plans(long version, boolean supported, Map<Integer, Progress> byBroker) {
        static Plans of(ClusterImage image) {
            Map<Integer, Progress> plans = new LinkedHashMap<>();
            image.moves().requests().values().stream()
                    .sorted(Comparator.comparingLong(MoveRequest::id))
                    .forEach(each -> plans.put(each.plan().broker(), MoveRequestCommands.progress(image, each)));
            return new Plans(image.version(), true, plans);
        }

        public Progress progress(int broker) {
            return byBroker.getOrDefault(broker, Progress.NONE);
        }
    }

    @Override
    public OperationType<Empty, Plans> type() {
        return TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.DESCRIBE);
    }

    @Override
    public List<String> audited(Empty request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Plans> run(OperationContext context, Empty request) {
        return CompletableFuture.completedFuture(Plans.of(metadata.image()));
    }
}
