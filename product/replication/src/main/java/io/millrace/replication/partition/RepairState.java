package io.millrace.replication.partition;

/** The state of the repair of one damaged replica. */
public enum RepairState {
    /** The broker asks the other replicas for the damaged offsets, or copies them. */
    REPAIRING,
    /** A replica that may be intact is absent, or the last attempt has failed. The broker tries again. */
    WAITING_FOR_REPLICA,
    /** All replicas have answered, and none has the damaged offsets. */
    NO_INTACT_COPY
}
