/**
 * Runs the test classes of all built modules, and the scripts in {@code tests/check/scripts}, from one queue. {@code ./check} builds the
 * modules and then starts {@link io.millrace.check.Check}.
 *
 * <p>{@code Discovery} finds the tests. {@code Suites} turns those of the chosen suite into jobs, by the rules in {@code suites.txt}.
 * {@code JobQueue} decides which job starts next. {@code Runner} runs a script as a process, and a test class in a {@code WorkerJvm} of its
 * module, which is kept for the module's other classes. {@code Report} prints the results.
 */
@NullMarked
package io.millrace.check;

import org.jspecify.annotations.NullMarked;
