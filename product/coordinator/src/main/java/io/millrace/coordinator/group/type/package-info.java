/**
 * One {@link GroupTypeHandler} for each group type, and the conversion of groups from one type to another.
 *
 * <p>A handler finds the groups of its type in the state of the shard, has {@code group.classic} or
 * {@code group.consumer} decide, and returns the result to {@code GroupCoordinatorShard}.
 */
@NullMarked
package io.millrace.coordinator.group.type;

import org.jspecify.annotations.NullMarked;
