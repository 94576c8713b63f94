/**
 * The simulated operating system: time, processes with their threads and clocks, and the network. Everything runs in one thread, as events
 * of {@link io.millrace.simulation.runtime.Timeline}.
 */
@NullMarked
package io.millrace.simulation.runtime;

import org.jspecify.annotations.NullMarked;
