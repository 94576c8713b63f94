package io.millrace.storage;

import io.millrace.storage.LogAppend.Origin;

/** Appends transactions of two producers that overlap. Some are committed, some aborted. */
public final class OverlappingTransactions {
    public static final long FIRST_PRODUCER = 70;
    private static final int PRODUCERS = 2;

    private final int[] batches = new int[PRODUCERS];
    private int steps;
    private int aborted;
    private int committed;

    /** Number of aborted transactions. */
    public int aborted() {
        return aborted;
    }

    /** Number of committed transactions. */
    public int committed() {
        return committed;
    }

    /** Appends the next batch or marker. */
    public void append(PartitionLog log, int leaderEpoch) {
        int producer = steps % PRODUCERS;
        int turn = steps++ / PRODUCERS + producer;
        if (turn % 3 < 2) {
            int sequence = batches[producer]++;
            TestStore.append(
                    log,
                    Batches.transactionalAt(1_000, FIRST_PRODUCER + producer, sequence, "in a transaction " + sequence),
                    leaderEpoch,
                    Origin.CLIENT);
        } else {
            end(log, leaderEpoch, FIRST_PRODUCER + producer, turn % 2 == 0);
        }
    }

    private void end(PartitionLog log, int leaderEpoch, long producerId, boolean commit) {
        aborted += commit ? 0 : 1;
        committed += commit ? 1 : 0;
        TestStore.append(log, Batches.marker(producerId, 0, commit, 1_000), leaderEpoch, Origin.COORDINATOR);
    }
}
