package io.millrace.coordinator.share;

import java.util.List;

/** A request to the share coordinator about one share-partition. */
public sealed interface ShareStateRequest {
    SharePartitionKey partition();

    /** Returns the state to a new leader of the partition, and rejects older leaders from now on. */
    record Read(SharePartitionKey partition, int leaderEpoch) implements ShareStateRequest {}

    /** Returns the state without its batches being needed, for administrators. */
    record Summarize(SharePartitionKey partition) implements ShareStateRequest {}

    /** Replaces the state by a start offset, which may be {@link ShareState#NO_OFFSET}. Each state epoch gets its start offset once. */
    record Initialize(SharePartitionKey partition, int stateEpoch, long startOffset) implements ShareStateRequest {}

    /** Merges changes into the state, or replaces it after a redrive. */
    record Write(
            SharePartitionKey partition,
            int stateEpoch,
            int leaderEpoch,
            long startOffset,
            int finishedCount,
            List<StateBatch> batches,
            Redrives redrives)
            implements ShareStateRequest {
        public Write {
            batches = List.copyOf(batches);
        }
    }

    record Delete(SharePartitionKey partition) implements ShareStateRequest {}
}
