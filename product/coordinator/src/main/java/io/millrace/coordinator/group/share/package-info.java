/**
 * Membership of share groups (KIP-932): their state, and how requests and timeouts change it. Pure functions without
 * I/O. Which records the members get is up to {@code coordinator.share}.
 *
 * <pre>
 * ShareGroupState       the immutable state, built from records
 * ShareGroupUpdate      collects the records and timers of one command; computes assignments
 * ShareGroupHeartbeat   a member joins, changes its subscription or leaves
 * ShareAssignor         spreads members over partitions; several members can read one partition
 * </pre>
 */
@NullMarked
package io.millrace.coordinator.group.share;

import org.jspecify.annotations.NullMarked;
