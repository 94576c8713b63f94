/**
 * The runtime of the coordinators. A coordinator keeps its state in an internal topic, with one shard per partition. The shards themselves,
 * which decide commands, are in the packages below.
 *
 * <pre>
 * {@link io.millrace.coordinator.ShardRuntime}      submit(shard, command) -> future reply
 * ShardRunner       queues commands; one thread of a small pool at a time executes them
 * ActiveShard       {@link io.millrace.coordinator.CoordinatorShard#decide}: command -> changes, replies, timers
 *                   {@link io.millrace.coordinator.CoordinatorShard#replay}: applies the changes at once; their records go into a batch
 * {@link io.millrace.coordinator.ShardLog}          appends one batch at a time; replies are sent when it is committed
 * UndoLog           reverts the changes of a failed append
 * </pre>
 *
 * <p>When this broker becomes the leader of a partition, ShardLoader replays it into a new shard. Only
 * {@link io.millrace.coordinator.CoordinatorThreads} has threads and reads clocks.
 */
@NullMarked
package io.millrace.coordinator;

import org.jspecify.annotations.NullMarked;
