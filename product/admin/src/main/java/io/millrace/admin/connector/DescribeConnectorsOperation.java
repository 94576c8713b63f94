package io.millrace.admin.connector;

import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.ConnectorReport.Connector;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Lists the connectors with their verdicts. */
public record DescribeConnectorsOperation(ConnectorReports reports) implements Operation<Empty, ConnectorList> {
    @Override
    public OperationType<Empty, ConnectorList> type() {
        return ConnectorList.TYPE;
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
    public CompletableFuture<ConnectorList> run(OperationContext context, Empty request) {
        ConnectorList all = reports.list();
        return CompletableFuture.completedFuture(
                context.access().allowsOnCluster(AclOperation.DESCRIBE_CONFIGS)
                        ? all
                        : new ConnectorList(
                                all.rows().stream()
                                        .map(DescribeConnectorsOperation::withoutConfig)
                                        .toList(),
                                all.activeWorkers()));
    }

    private static ConnectorList.Row withoutConfig(ConnectorList.Row row) {
        Connector full = row.connector();
        var connector = new Connector(
                full.name(),
                full.type(),
                Map.of(),
                full.instance(),
                full.tasks(),
                full.consumerGroup(),
                full.lag(),
                full.skipped(),
                full.history(),
                List.of());
        return ConnectorList.Row.of(row.workers(), connector, row.verdict());
    }
}
