package io.millrace.storage;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Replaces the damaged parts of open logs. The work runs on threads of the store. The caller runs one repair of a log at a time. A
 * failure leaves the log readable, and the operation can be repeated.
 */
public interface LogRepairs {
    /** Reads and checks up to a megabyte for another replica, or one larger batch. Damage that it meets is recorded. */
    CompletableFuture<LogCopy> copy(TopicIdPartition partition, long fromOffset, long endOffset);

    /**
     * Replaces as much damage as possible by the batches of another replica.
     *
     * @param mayMerge whether to compare the whole log with the source if compaction has made the two different at the damage
     */
    CompletableFuture<Outcome> repair(TopicIdPartition partition, Source source, boolean mayMerge);

    /**
     * Replaces the damaged ranges that lie within these offsets by batches without records.
     *
     * @param mayAbort whether to abort a transaction whose marker may be lost. Otherwise such a range is refused, and stays damaged
     */
    CompletableFuture<Loss> giveUp(TopicIdPartition partition, long firstOffset, long lastOffset, boolean mayAbort);

    /** Rebuilds producers and transactions if they were loaded across damage. To be called when a log has no damage any more. */
    CompletableFuture<Void> finish(TopicIdPartition partition);

    /** The result of {@link #copy} on another replica. */
    interface Source {
        CompletableFuture<LogCopy> read(long fromOffset, long endOffset);
    }

    /**
     * The result of a repair.
     *
     * @param replaced the offsets that are no longer damaged
     * @param needsMerge whether the source has more of the damaged offsets, which only a merge can use
     */
    record Outcome(List<Offsets> replaced, boolean needsMerge) {}

    /**
     * The result of giving up.
     *
     * @param replaced the offsets that were given up
     * @param aborted for each transaction that was aborted because its marker may be lost, the offsets from its start to the damage
     */
    record Loss(List<Offsets> replaced, List<Offsets> aborted) {
        public static final Loss NONE = new Loss(List.of(), List.of());

        public Loss plus(Loss other) {
            return new Loss(
                    Stream.concat(replaced.stream(), other.replaced.stream()).toList(),
                    Stream.concat(aborted.stream(), other.aborted.stream()).toList());
        }
    }

    /** Offsets from the first to the last one. */
    record Offsets(long first, long last) {
        @Override
        public String toString() {
            return first + " to " + last;
        }
    }
}
