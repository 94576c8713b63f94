/**
 * Simulations for deterministic tests: a disk in memory that can lose unflushed data ({@link SimDisk}), and workers that run on
 * the thread of the test ({@link ManualWorkers}).
 */
@NullMarked
package io.millrace.storage.sim;

import org.jspecify.annotations.NullMarked;
