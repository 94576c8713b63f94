/** Serves the reports of {@code broker.activity} on the Kafka port, and records administrative requests for them. */
@NullMarked
package io.millrace.broker.api.activity;

import org.jspecify.annotations.NullMarked;
