/** Handlers of the requests with which clients push their metrics. {@code broker.telemetry} stores them. */
@NullMarked
package io.millrace.broker.api.telemetry;

import org.jspecify.annotations.NullMarked;
