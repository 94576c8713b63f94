package io.millrace.standby.operation;

import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StateParts;
import io.millrace.protocol.operation.OperationType;
import io.millrace.standby.machine.Descriptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Raises a number in the primary's metadata before a standby copies changes of that metadata. A primary that starts from older copies of its
 * disks then has a lower number than the standby knows, whatever it does afterwards.
 */
public record CountCopyOperation(MetadataLog metadata)
        implements Operation<CountCopyOperation.Count, CountCopyOperation.Count> {
    public static final OperationType<Count, Count> TYPE = OperationType.json("CountCopy", Count.class, Count.class);

    /** In a request it is the number that the standby knows. A lower one is returned as it is. */
    public record Count(String standbyId, long value) {}

    @Override
    public OperationType<Count, Count> type() {
        return TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER, AclOperation.ALTER_CONFIGS);
    }

    @Override
    public List<String> audited(Count request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Count> run(OperationContext context, Count request) {
        String id = Uuid.fromString(request.standbyId()).toString();
        long present = Descriptions.count(CommandResults.latestImage(metadata).join(), id);
        return present < request.value()
                ? CompletableFuture.completedFuture(new Count(id, present))
                : context.submit(new ChangeState(StateParts.COPY_COUNTS.set(id, present + 1)))
                        .thenApply(_ -> new Count(id, present + 1));
    }
}
