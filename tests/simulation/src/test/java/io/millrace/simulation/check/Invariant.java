package io.millrace.simulation.check;

/** What must be true at any time, whatever fails. */
public enum Invariant {
    /** Every consumer reads an acknowledged record, at the offset that its producer was told. */
    NO_ACKNOWLEDGED_RECORD_LOST,
    /** Deleted records do not return after another replica has become the leader. */
    DELETED_RECORDS_STAY_DELETED,
    /** The records of an idempotent producer are in the log once and in order, however often they were sent. */
    IDEMPOTENT_RECORDS_ARE_WRITTEN_ONCE,
    /** All replicas have the same records for a leader epoch. */
    ONE_LEADER_PER_EPOCH,
    /** Neither on a broker, nor for clients of one leader. */
    HIGH_WATERMARK_NEVER_DECREASES,
    /** Committed records are the same on all replicas, and are never truncated. */
    COMMITTED_RECORDS_NEVER_CHANGE,
    /** A group finds its committed offsets, or later ones. */
    COMMITTED_OFFSETS_NEVER_DECREASE,
    /** No partition has two owners in one generation of a group. */
    ONE_OWNER_PER_GENERATION,
    /** Consumers with {@code read_committed} get no record of an open or aborted transaction. */
    NO_UNCOMMITTED_RECORD_READ,
    /** Consumers get all records of a committed transaction. */
    COMMITTED_TRANSACTIONS_ARE_COMPLETE,
    /** Once a new producer has taken over a transactional id, requests of earlier ones have no effect. */
    FENCED_PRODUCERS_HAVE_NO_EFFECT,
    /** Offsets that were sent in a transaction are committed if and only if the transaction is. */
    OFFSETS_ARE_COMMITTED_WITH_THEIR_TRANSACTION,
    /** No replica evicts a record that is not uploaded, and all objects of a remote log exist. */
    RECORDS_ARE_LOCAL_OR_REMOTE,

    /** Neither eviction nor a restart raises the log start offset. */
    LOG_START_RISES_ONLY_BY_DELETION,

    /** A kept restore point has all committed records up to its end, whatever is deleted later. */
    RESTORE_POINTS_STAY_READABLE,

    /** In the end, the object store has no object that a commit has made unused. */
    NO_OBJECT_LEAKS,

    /** A leader gives a record to no other member of a share group while one has its lock. */
    ONE_MEMBER_PER_RECORD,

    /** An accepted or rejected record is not delivered again, except once for each redriven letter. A released one returns with a higher delivery count, up to the limit. */
    ACKNOWLEDGEMENTS_ARE_DURABLE,

    /** A member gets the records that it locks. A finished record was accepted, or has a dead letter after its rejection or last delivery. */
    NO_RECORD_SKIPPED,

    /** No record is given up because another record of its partition has failed. */
    LAST_DELIVERY_HAS_ONE_RECORD,
    /** With key order, a record is not delivered after a later one of its key, nor while a member has one of its key from any leader. */
    KEYS_ARE_DELIVERED_IN_ORDER,
    /** A released record does not return before the end of its back-off. */
    RETRIES_WAIT,

    /** While a leader serves, each committed record reaches each reader within seconds, even if no record follows or a follower is cut off. */
    COMMITTED_RECORDS_REACH_READERS,

    /** After all faults are repaired, all replicas get in sync, and all records are written and read, within a bounded time. */
    CLUSTER_RECOVERS
}
