/** Serves the reports of {@code monitoring.activity} on the Kafka port, records administrative requests, and receives the metrics of clients. */
@NullMarked
package io.millrace.monitoring.api;

import org.jspecify.annotations.NullMarked;
