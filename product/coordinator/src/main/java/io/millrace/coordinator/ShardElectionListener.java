package io.millrace.coordinator;

/**
 * Notifies a coordinator of the partitions of its internal topic that this broker leads. Called by any thread, one call at a time.
 */
public interface ShardElectionListener {
    /** The topic has this many partitions. Called before any of them is elected. */
    void onPartitions(int count);

    /** This broker now leads the partition. The coordinator loads the shard in the background. */
    void onElection(int partition, int leaderEpoch);

    /** This broker no longer leads the partition. Requests without a reply fail with NOT_COORDINATOR. */
    void onResignation(int partition);

    /**
     * Whether the coordinator was notified that this broker leads the partition. Before that, requests fail with NOT_COORDINATOR instead of
     * COORDINATOR_LOAD_IN_PROGRESS.
     */
    boolean leads(int partition);
}
