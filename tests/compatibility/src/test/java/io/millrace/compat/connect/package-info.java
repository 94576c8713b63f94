/** Kafka Connect in distributed mode, with its file connectors. */
@NullMarked
package io.millrace.compat.connect;

import org.jspecify.annotations.NullMarked;
