/** Measures whole brokers over their sockets. See benchmarks/README.md. */
@NullMarked
package io.millrace.benchmarks.compare;

import org.jspecify.annotations.NullMarked;
