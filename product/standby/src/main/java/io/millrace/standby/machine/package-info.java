/**
 * Decides everything about a pair of clusters, without threads, clocks or connections. {@link io.millrace.standby.machine.PairRules} turns
 * the requests of operators and of the other cluster into metadata commands. {@link io.millrace.standby.machine.StandbyStateMachine} does the
 * rest in rounds: it returns one {@link io.millrace.standby.machine.Step} at a time, and gets that step's result.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Each round starts from the metadata and from what both clusters really have. A crash between any two steps loses only observations.
 *   <li>Each change of the link, of a mark or of the role names the link and the role that it expects, so it holds only for its epoch.
 *   <li>A standby takes records only after its primary has handed over, or after an operator has forced it.
 *   <li>A cut is saved before groups get its offsets, and groups are moved back before a truncated log grows again. So no group skips a record.
 * </ul>
 */
@NullMarked
package io.millrace.standby.machine;

import org.jspecify.annotations.NullMarked;
