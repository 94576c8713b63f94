/**
 * One partition on this broker, as leader and as follower.
 *
 * <pre>
 * Partition                the entry point for requests, fetchers and the cluster image
 * PartitionShell           owns the lock, and executes the effects: on the log, responses, PartitionWatch, PartitionServices
 *    | PartitionEvent
 *    v                ^ PartitionEffect
 * PartitionStateMachine    decides, without locks, threads, clocks or I/O
 *    PartitionRole         follower, leader, the steps between them, stopped
 *    Followers             their positions, and the next in-sync set
 *    HighWatermark         the durable and the committed end
 *    LogConfirmation       whether the log is known to be complete
 *    WaitingAppends        before the log, and before their acknowledgement
 * </pre>
 *
 * <p>The transcripts in {@code src/test/resources/transcripts} show the protocol step by step. The shell publishes the high
 * watermark and a {@code PartitionStatus} after each event, for readers that take no lock.
 */
@NullMarked
package io.millrace.replication.partition;

import org.jspecify.annotations.NullMarked;
