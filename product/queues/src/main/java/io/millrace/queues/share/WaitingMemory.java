package io.millrace.queues.share;

import io.millrace.protocol.state.StateBudget;

/** Counts the waiting records of one share-partition in the budget of share sessions. Guarded by the lock of the share-partition. */
final class WaitingMemory {
    private final StateBudget budget;
    private long countedBytes;

    WaitingMemory(StateBudget budget) {
        this.budget = budget;
    }

    /** Waiting records leave half of the budget to sessions, without which nobody could finish them. */
    boolean hasRoom() {
        return budget.usedBytes() < budget.limitBytes() / 2;
    }

    void count(long bytes) {
        budget.add(bytes - countedBytes);
        countedBytes = bytes;
    }
}
