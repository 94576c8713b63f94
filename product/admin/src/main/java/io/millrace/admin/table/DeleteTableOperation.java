package io.millrace.admin.table;

import io.millrace.api.table.TableDeletion;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StateParts;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Removes the entry of a table. Its writer stops at the next commit. */
public record DeleteTableOperation(MetadataLog metadata) implements Operation<TableDeletion, OperationType.Empty> {
    @Override
    public OperationType<TableDeletion, OperationType.Empty> type() {
        return TableDeletion.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, TableDeletion request) {
        CommitTableOperation.requireWriter(context, request.name());
    }

    @Override
    public int featureLevel() {
        return FeatureLevel.TYPED_STATE;
    }

    @Override
    public List<String> audited(TableDeletion request) {
        return List.of("table " + request.name());
    }

    @Override
    public CompletableFuture<OperationType.Empty> run(OperationContext context, TableDeletion request) {
        CommandResults.latestImage(metadata)
                .join()
                .state()
                .get(StateParts.TABLES, request.name())
                .ifPresent(table -> context.requireOnTopic(AclOperation.READ, table.topic()));
        return context.submit(new MetadataCommand.ChangeState(List.of(StateParts.TABLES.remove(request.name()))))
                .thenApply(_ -> context.changed("table", request.name(), "deleted"));
    }
}
