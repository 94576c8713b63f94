/**
 * Simulates whole clusters in one thread, and checks that no failure loses or corrupts data. A seed determines everything that happens.
 *
 * <pre>
 * {@link io.millrace.simulation.Simulation}   one run: start, clients and faults, repair, recovery
 *   client        producers, consumers, groups and jobs that send real requests
 *   cluster       hosts with the real code of a broker
 *   runtime       simulated time, processes and network
 *   check         invariants, checked after each event
 *   files         faults of whole files and directories
 * </pre>
 */
@NullMarked
package io.millrace.simulation;

import org.jspecify.annotations.NullMarked;
