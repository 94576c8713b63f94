/**
 * JMH benchmarks of performance-critical code. Run them with {@code benchmarks/jmh}. The other programs in that
 * directory measure whole brokers.
 */
@NullMarked
package io.millrace.benchmarks;

import org.jspecify.annotations.NullMarked;
