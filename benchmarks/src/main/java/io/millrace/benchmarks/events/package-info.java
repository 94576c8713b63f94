/** Measures the latency of a steady load while a cluster changes. See benchmarks/README.md. */
@NullMarked
package io.millrace.benchmarks.events;

import org.jspecify.annotations.NullMarked;
