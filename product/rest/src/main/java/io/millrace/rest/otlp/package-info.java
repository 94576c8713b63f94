/** {@code POST /v1/logs}: OpenTelemetry's logs, as one JSON record for each entry. */
@NullMarked
package io.millrace.rest.otlp;

import org.jspecify.annotations.NullMarked;
