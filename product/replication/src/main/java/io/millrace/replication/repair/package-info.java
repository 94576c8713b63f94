/**
 * Repairs damaged records from other replicas. {@link io.millrace.replication.repair.DamageRepairs} reports damage to the controller
 * and runs the repairs of a broker. {@code RepairRound} decides which replica to ask, and the log store replaces the segments.
 */
@NullMarked
package io.millrace.replication.repair;

import org.jspecify.annotations.NullMarked;
