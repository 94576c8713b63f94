package io.millrace.api.table;

import io.millrace.protocol.operation.OperationType;

/** A request to remove a table from the cluster's catalogue. Its files stay. */
public record TableDeletion(String name) {
    public static final OperationType<TableDeletion, OperationType.Empty> TYPE =
            OperationType.json("DeleteTable", TableDeletion.class, OperationType.Empty.class);
}
