/**
 * Consumer groups (KIP-848): their state, and how requests and timeouts change it. Pure functions without I/O.
 *
 * <pre>
 * ConsumerGroupState       the immutable state, built from records
 * ConsumerGroupUpdate      collects the records and timers of one command
 * ConsumerGroupHeartbeat   a member joins, reports its partitions or leaves
 *   Subscriptions          stores its subscription and resolves regular expressions
 *   TargetAssignments      increases the group epoch and computes the target assignment
 *   Reconciliation         moves the member towards its target assignment
 * ConsumerGroupTimers      timeouts, due assignments and changed topics
 * </pre>
 */
@NullMarked
package io.millrace.coordinator.group.consumer;

import org.jspecify.annotations.NullMarked;
