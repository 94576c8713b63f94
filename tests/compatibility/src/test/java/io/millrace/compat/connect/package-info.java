/** Kafka Connect in distributed mode, with its file connectors, and the records of the included converters. */
@NullMarked
package io.millrace.compat.connect;

import org.jspecify.annotations.NullMarked;
