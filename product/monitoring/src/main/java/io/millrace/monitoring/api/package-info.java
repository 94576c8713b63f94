/** Receives the metrics of clients. */
@NullMarked
package io.millrace.monitoring.api;

import org.jspecify.annotations.NullMarked;
