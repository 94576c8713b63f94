/** {@code millrace bench}: measures throughput and latency of a broker that speaks Kafka's protocol. */
@NullMarked
package io.millrace.cli.bench;

import org.jspecify.annotations.NullMarked;
