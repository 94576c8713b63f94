/**
 * Connects coordinators to this broker.
 *
 * <pre>
 * {@link io.millrace.broker.groups.InternalTopicLog}            appends to and reads the internal topic of a coordinator
 * {@link io.millrace.broker.groups.ShardElections}              turns changes of the cluster image into elections and resignations
 * {@link io.millrace.broker.groups.GroupCoordinatorElections}   does the same for consumer groups, and reports changed topics
 * </pre>
 */
@NullMarked
package io.millrace.broker.groups;

import org.jspecify.annotations.NullMarked;
