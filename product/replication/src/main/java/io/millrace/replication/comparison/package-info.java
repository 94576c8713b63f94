/** Decides from the logs of its followers whether a leader that may have lost records can serve. */
@NullMarked
package io.millrace.replication.comparison;

import org.jspecify.annotations.NullMarked;
