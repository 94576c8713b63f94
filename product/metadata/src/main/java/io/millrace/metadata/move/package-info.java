/**
 * The part of the cluster image about moves, which are reassignments that the controller executes: its own, and those of drains and
 * rebalances. Outages and maintenance are here too, because they start or hold back moves.
 *
 * <p>Configuration keys, metrics and reports say "repair" for the moves that rebuild the replicas of an outage. The repair of damaged
 * records is in {@code replication.repair} and {@code storage.repair}.
 */
@NullMarked
package io.millrace.metadata.move;

import org.jspecify.annotations.NullMarked;
