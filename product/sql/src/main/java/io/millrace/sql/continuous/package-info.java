/**
 * Continuous queries, which follow one topic and write to another exactly once.
 *
 * <p>{@code ContinuousQuery} polls and recovers. A {@code Stage} turns records into rows: one by one, or in the windows that
 * {@code TumblingWindows} decides. {@code BatchIndependence} refuses queries whose result would depend on batches. {@code GroupStart}
 * decides where a group starts, and {@code UpstreamProbe} lets windows wait for the queries that write their input.
 *
 * <ul>
 *   <li>All state is in the group's offsets and their metadata ({@code GroupCheckpoints}), which are committed together with the output.
 *   <li>No transaction is open during a poll, so the assignment cannot change within one.
 *   <li>A rebalance, a failure and a restart take the same path: drop everything, end earlier transactions, and read the committed state.
 * </ul>
 */
@NullMarked
package io.millrace.sql.continuous;

import org.jspecify.annotations.NullMarked;
