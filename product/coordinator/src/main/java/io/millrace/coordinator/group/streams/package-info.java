/**
 * Streams groups (KIP-1071): the coordinator assigns the tasks of a Kafka Streams application. Pure functions without
 * I/O.
 *
 * <pre>
 * StreamsGroupState        the immutable state, built from records
 * StreamsGroupUpdate       collects the records and timers of one command; computes assignments
 * StreamsGroupHeartbeat    a member joins, reports its tasks or leaves
 * TopologyCheck            compares the topics of the application with those of the cluster
 * StickyTaskAssignor       spreads tasks over members
 * TaskReconciliation       moves a member towards its target assignment
 * </pre>
 */
@NullMarked
package io.millrace.coordinator.group.streams;

import org.jspecify.annotations.NullMarked;
