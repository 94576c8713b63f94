package io.millrace.api.report;

import org.apache.kafka.common.TopicPartition;

/**
 * A damaged range of one replica that is not repaired yet. The component names are JSON fields.
 *
 * @param lastOffset the last offset that may be affected
 * @param cause checksum, header, unreadable or missing
 * @param state repairing, waiting_for_replica or no_intact_copy
 * @param finding a sentence that names the range
 * @param action whether an intact copy exists, and the next step
 */
public record DamageRow(
        int broker,
        String topic,
        int partition,
        long firstOffset,
        long lastOffset,
        String cause,
        String state,
        String finding,
        String action) {
    public boolean awaitsReplica() {
        return state.equals("waiting_for_replica");
    }

    /** Whether the repair is in progress, and needs nothing from an operator. */
    public boolean repairsItself() {
        return state.equals("repairing");
    }

    /** Returns the argument of a query that has one offset checked. */
    public static String place(TopicPartition partition, long offset) {
        return partition.topic() + ':' + partition.partition() + ':' + offset;
    }
}
