package io.millrace.storage.inspect;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogSnapshot;
import io.millrace.storage.LogSnapshot.EpochStart;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.producer.TransactionChange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Derives leader epochs, producers and aborted transactions from batches that are in no local log. Used by one thread. */
public final class LogReplay {
    private static final int PRODUCERS_MAX = 100_000;

    private final ProducerStates producers = new ProducerStates(PRODUCERS_MAX);
    private final List<EpochStart> epochs = new ArrayList<>();
    private final List<AbortedRecords> aborted = new ArrayList<>();

    /** Sets the state before the first batch. Returns false if the snapshot is damaged. */
    public boolean startFrom(LogSnapshot snapshot) {
        epochs.addAll(snapshot.epochs());
        return ProducerSnapshot.read(snapshot.producers().slice(), producers);
    }

    /** @param batch a whole control batch, or at least the header of another one */
    public void apply(ByteBuffer batch, long nowMs) {
        int epoch = RecordBatchFormat.leaderEpoch(batch, 0);
        if (epoch > (epochs.isEmpty() ? -1 : epochs.getLast().leaderEpoch())) {
            epochs.add(new EpochStart(epoch, RecordBatchFormat.baseOffset(batch, 0)));
        }
        if (producers.apply(batch, 0, nowMs) instanceof TransactionChange.Ended ended && !ended.committed()) {
            aborted.add(new AbortedRecords(
                    ended.producerId(), ended.firstOffset(), ended.lastOffset(), ended.lastStableOffset()));
        }
        producers.confirmChanges();
    }

    /** Returns the transactions whose abort markers were applied. */
    public List<AbortedRecords> aborted() {
        return List.copyOf(aborted);
    }

    public boolean hasOpenTransactionBefore(long offset) {
        return producers.openTransactions().stream().anyMatch(first -> first < offset);
    }

    public LogSnapshot snapshot(long endOffset) {
        return new LogSnapshot(endOffset, List.copyOf(epochs), ProducerSnapshot.write(producers));
    }
}
