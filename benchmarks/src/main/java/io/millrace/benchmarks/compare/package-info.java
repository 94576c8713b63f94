/**
 * Measures whole brokers over their sockets. {@link io.millrace.benchmarks.compare.Comparison} puts the same loads on Apache Kafka, on Millrace and on
 * a minimal server that shows the machine's floor. {@link io.millrace.benchmarks.compare.Growth} measures Millrace at one and ten times a usual size.
 */
@NullMarked
package io.millrace.benchmarks.compare;

import org.jspecify.annotations.NullMarked;
