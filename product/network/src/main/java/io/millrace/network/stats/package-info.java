/** Counters of connections: by listener, by reason for closing, and by client. */
@NullMarked
package io.millrace.network.stats;

import org.jspecify.annotations.NullMarked;
