/** Limits the connections of clients: their number, their rate, and the work and log lines that they cause before they authenticate. */
@NullMarked
package io.millrace.network.limit;

import org.jspecify.annotations.NullMarked;
