package io.millrace.api.table;

import io.millrace.metadata.state.StoredTable;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Optional;

/**
 * The tables of the topics that the user may read, by name.
 *
 * @param nowMs the cluster's time for expiries
 * @param isCompacted whether the topic of the request is compacted. A user with only Read cannot get its configuration
 * @param brokerPlace a hash of the machine and the data directory of the broker that answers a writer, or empty
 */
public record TableList(List<Row> rows, long nowMs, boolean isCompacted, String brokerPlace) {
    public static final OperationType<Request, TableList> TYPE =
            OperationType.json("DescribeTables", Request.class, TableList.class);

    /**
     * @param name empty for all tables
     * @param topic empty, except in the request of a writer. That fails unless the user may write the table, so it is refused before its first file
     */
    public record Request(String name, String topic) {}

    /** @param table without its metadata */
    public record Row(String name, StoredTable table) {}

    /** Empty if the broker does not know the operation. */
    public static List<Row> all(OperationClient operations) {
        return operations.find(TYPE, new Request("", "")).map(TableList::rows).orElse(List.of());
    }

    public static Optional<StoredTable> find(OperationClient operations, String name) {
        return operations.call(TYPE, new Request(name, "")).rows().stream()
                .filter(row -> row.name().equals(name))
                .map(Row::table)
                .findFirst();
    }
}
