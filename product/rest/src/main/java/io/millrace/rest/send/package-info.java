/** {@code POST /v1/topics/TOPIC/records}: raw bodies, NDJSON and CloudEvents. */
@NullMarked
package io.millrace.rest.send;

import org.jspecify.annotations.NullMarked;
