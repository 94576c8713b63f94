/**
 * Delivers records to share groups (KIP-932), for the partitions that this broker leads.
 *
 * <pre>
 * {@link io.millrace.queues.share.SharePartitions}    finds or loads a partition as a group reads it
 * {@link io.millrace.queues.share.SharePartition}     reads the log, locks records for members, wakes waiting fetches
 *   ShareReader        reads batches, and their keys and timestamps if the group needs them
 *   TrimmedBatches     copies the acquired records out of their batches
 *   DeadLetterTask     writes the records that were given up to the dead-letter topic
 *   ShareStateWriter   writes what is finished, before acknowledgements are confirmed
 * {@link io.millrace.queues.share.ShareStateClient}   sends the state to its coordinator, which may be another broker
 * {@link io.millrace.queues.share.ShareSessions}      the members that fetch from this broker
 * </pre>
 *
 * <p>The decisions are in {@code queues.delivery}. All work runs in the blocking pool, as it may read old
 * records from disk.
 *
 * <p>A new leader reads the state, which fences the old one. Locks do not survive; accepted records do not come back.
 */
@NullMarked
package io.millrace.queues.share;

import org.jspecify.annotations.NullMarked;
