package io.millrace.metadata;

/** Whether a broker can lead partitions and be in sync. */
public enum BrokerState {
    /** Cannot lead or be in sync, because it has not caught up with the metadata yet, or its heartbeats are missing. */
    FENCED,
    /** Can lead and be in sync. */
    UNFENCED,
    /** Is about to stop: gets no new leadership and cannot join the in-sync replicas. */
    CONTROLLED_SHUTDOWN
}
