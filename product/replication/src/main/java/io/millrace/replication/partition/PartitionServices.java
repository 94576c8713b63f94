package io.millrace.replication.partition;

import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.PartitionImage;
import io.millrace.replication.comparison.Verdict;
import java.util.concurrent.CompletableFuture;

/** The work of a partition that needs a timer, the controller or the object store. Safe for any thread; never blocks. */
public interface PartitionServices {
    /** Sends a change of the in-sync replicas to the controller. Calls {@link Partition#inSyncChangeRejected} if that rejects it. */
    void proposeInSync(Partition partition, InSyncChange change);

    /**
     * Calls {@link Partition#expireAppends} and {@link Partition#checkInSync} at intervals, as long as {@link Partition#continuesChecks} holds. Called
     * under the partition's lock.
     */
    void startChecks(Partition partition);

    /** Counts the bytes of an append that goes to the log. */
    void writing(int bytes);

    /** Reports the new end of the log. Called under the log's locks. */
    void appended(Partition partition, long endOffset);

    /** Reports the new end of the log's durable records. Called under the log's locks. */
    void durable(Partition partition, long endOffset);

    /** Reports that a follower has records for a full log directory. */
    void foundFullDirectory();

    /** Calls {@link Partition#checkComparison} at intervals, as long as {@link Partition#isComparing} holds. */
    void startComparison(Partition partition);

    /**
     * Hands the partition over, or changes its log and then calls {@link Partition#verdictApplied}.
     *
     * @param image the state of the partition for which the verdict holds
     */
    void applyVerdict(Partition partition, Verdict verdict, PartitionImage image);

    /** Makes one attempt to restart the log of a follower at the end of its remote records. */
    CompletableFuture<Void> restartBehindRemote(Partition partition, int leaderEpoch);

    /** Restarts the log of a leader in the same way, and repeats that as long as {@link Partition#isBehindRemote} holds. */
    void catchUpWithRemote(Partition partition);

    boolean hasObjectStore();
}
