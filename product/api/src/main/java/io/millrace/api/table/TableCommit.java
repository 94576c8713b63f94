package io.millrace.api.table;

import io.millrace.metadata.state.StoredTable;
import io.millrace.protocol.operation.OperationType;

/** A request to store the next entry of a table. */
public record TableCommit(String name, StoredTable table) {
    public static final OperationType<TableCommit, Result> TYPE =
            OperationType.json("CommitTable", TableCommit.class, Result.class);

    /** Stands for the metadata of the entry that is replaced. */
    public static final String KEEP_METADATA = "=";

    public static final int PROBLEM_CHARS_MAX = 1_000;

    /** @param isStored false if the catalogue has another entry than the one to replace. A repeated request may still have had its effect */
    public record Result(boolean isStored) {}
}
