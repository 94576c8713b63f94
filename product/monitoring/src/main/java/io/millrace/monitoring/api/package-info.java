/** Serves the reports of {@code broker.activity} on the Kafka port, records administrative requests, and receives the metrics of clients. */
@NullMarked
package io.millrace.monitoring.api;

import org.jspecify.annotations.NullMarked;
