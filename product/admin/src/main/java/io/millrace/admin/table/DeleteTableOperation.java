package io.millrace.admin.table;

import io.millrace.admin.connector.ConnectorReports;
import io.millrace.api.connector.SubmittedTable;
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
import org.apache.kafka.common.errors.ClusterAuthorizationException;

/** Removes the entry of a table. Its writer stops at the next commit. */
public record DeleteTableOperation(MetadataLog metadata, ConnectorReports connectors)
        implements Operation<TableDeletion, OperationType.Empty> {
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
        var access = new TableAccess(context, request.name());
        if (!access.administersCluster()) {
            access.requireGroup();
        }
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
        var access = new TableAccess(context, request.name());
        if (!access.administersCluster()) {
            CommandResults.latestImage(metadata)
                    .join()
                    .state()
                    .get(StateParts.TABLES, request.name())
                    .ifPresent(access::requireMayChange);
            requireNoConnector(access);
        }
        return context.submit(new MetadataCommand.ChangeState(List.of(StateParts.TABLES.remove(request.name()))))
                .thenApply(_ -> context.changed("table", request.name(), "deleted"));
    }

    /** An administrator's command has just deleted the connector, which the reports of the workers may still have. */
    private void requireNoConnector(TableAccess access) {
        if (connectors.list().rows().stream().anyMatch(row -> SubmittedTable.writes(row.connector(), access.name()))) {
            throw new ClusterAuthorizationException("The table " + access.name()
                    + " is submitted, so a worker would create it again. " + access.caller()
                    + " needs the operation ALTER on the cluster to delete its connector. Ask an administrator to run: millrace table delete "
                    + access.name());
        }
    }
}
