/**
 * Counts what each client sends, receives and writes. Connections and the produce path add to the counters, without locks
 * or allocation after a client's first request. {@code insight.activity} reads them.
 */
@NullMarked
package io.millrace.broker.usage;

import org.jspecify.annotations.NullMarked;
