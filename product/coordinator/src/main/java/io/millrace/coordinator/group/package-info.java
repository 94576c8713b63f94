/**
 * The group coordinator: groups and their committed offsets, which are stored in {@code __consumer_offsets}.
 *
 * <pre>
 * GroupCoordinator     the interface for request handlers; group.shard has the implementation
 * GroupShardCommand    a request or event, decided by one shard
 * group.type           one handler per group type, on top of group.classic and group.consumer
 * group.offsets        committed offsets
 * group.state          the state of a shard, which consists of the records in group.record
 * </pre>
 *
 * <p>A new group type plugs in here:
 *
 * <ol>
 *   <li>{@code GroupRecord} permits its records, {@code Group} its state. {@code GroupStore} applies the records.
 *   <li>{@link GroupShardCommand} permits its requests and timers. {@link GroupCoordinator} gets a method per request.
 *   <li>{@code GroupTypeHandler} has an implementation for it, which {@code GroupCoordinatorShard} creates.
 *   <li>{@code OffsetRequestValidation} decides which of its members may commit and fetch offsets.
 * </ol>
 *
 * <p>The first two steps extend sealed interfaces. The compiler then reports each switch that lacks the new type. A
 * coordinator with a topic of its own, such as Kafka's share coordinator, is a new {@code CoordinatorShardFactory}.
 */
@NullMarked
package io.millrace.coordinator.group;

import org.jspecify.annotations.NullMarked;
