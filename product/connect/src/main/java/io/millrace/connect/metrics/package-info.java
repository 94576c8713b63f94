/** Exports the metrics of one worker for Prometheus, on its REST API. */
@NullMarked
package io.millrace.connect.metrics;

import org.jspecify.annotations.NullMarked;
