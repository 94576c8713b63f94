package io.millrace.api.connector;

import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.operation.OperationType;
import java.util.List;

/**
 * All connectors of the cluster, ordered by group of workers and name.
 *
 * @param activeWorkers the groups of workers that have reported lately
 */
public record ConnectorList(List<Row> rows, List<String> activeWorkers) {
    public static final OperationType<OperationType.Empty, ConnectorList> TYPE =
            OperationType.json("DescribeConnectors", OperationType.Empty.class, ConnectorList.class);

    /**
     * @param workers the group of workers
     * @param connector without its configuration, if the user may not read that of the cluster
     * @param lag in records, or {@link ConnectorReport#UNKNOWN}
     */
    public record Row(
            String workers,
            ConnectorReport.Connector connector,
            ConnectorVerdict verdict,
            long runningTasks,
            long lag) {
        /** Without a worker, the last report says nothing about the present tasks and lag. */
        public static Row of(String workers, ConnectorReport.Connector connector, ConnectorVerdict verdict) {
            if (verdict.lacksWorker()) {
                return new Row(workers, connector, verdict, 0, ConnectorReport.UNKNOWN);
            }
            long running = connector.tasks().stream()
                    .filter(ConnectorReport.Part::runs)
                    .count();
            return new Row(workers, connector, verdict, running, connector.lag());
        }
    }

    /** Empty if the broker does not know the operation. */
    public static List<Row> find(OperationClient operations) {
        return operations
                .find(TYPE, new OperationType.Empty())
                .map(ConnectorList::rows)
                .orElse(List.of());
    }

    public static ConnectorList of(OperationClient operations) {
        return operations.call(TYPE, new OperationType.Empty());
    }
}
