/** JMH benchmarks of performance-critical code. Run them with {@code benchmarks/run jmh}. */
@NullMarked
package io.millrace.benchmarks;

import org.jspecify.annotations.NullMarked;
