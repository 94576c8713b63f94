package io.millrace.broker.memory;

import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateBudgets;
import io.millrace.protocol.state.StateKind;
import java.util.List;

/** The memory budgets of this broker. Safe for any thread. */
public final class BrokerMemory {
    private static final int PLAINTEXT_CONNECTION_BYTES = 2_000;
    private static final int TLS_CONNECTION_BYTES = 7_500;

    private final StateBudgets budgets;
    private final BudgetedMetadataLog metadata;
    private final int connectionBytes;

    /** @param hasTls whether any listener uses TLS */
    public BrokerMemory(long heapBytes, MetadataLog log, boolean hasTls) {
        this.budgets = new StateBudgets(heapBytes);
        this.metadata = new BudgetedMetadataLog(log, budgets.of(StateKind.METADATA));
        this.connectionBytes = hasTls ? TLS_CONNECTION_BYTES : PLAINTEXT_CONNECTION_BYTES;
    }

    public StateBudget budget(StateKind kind) {
        return budgets.of(kind);
    }

    /** The metadata log for the commands of clients. */
    public MetadataLog metadata() {
        return metadata;
    }

    /** Number of connections that fit their budget. */
    public int connectionsMax() {
        return Math.clamp(budget(StateKind.CONNECTIONS).limitBytes() / connectionBytes, 1, Integer.MAX_VALUE);
    }

    /**
     * Returns all budgets with their present usage.
     *
     * @param connections number of open connections
     */
    public List<StateBudget> usage(int connections) {
        metadata.measure();
        budget(StateKind.CONNECTIONS).measured((long) connections * connectionBytes);
        return budgets.all();
    }
}
