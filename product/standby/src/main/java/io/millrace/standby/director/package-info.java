/**
 * Executes the steps of the state machine, on the active broker with the lowest id. It decides nothing. It uses the copiers of {@code migration},
 * as a client of both clusters.
 */
@NullMarked
package io.millrace.standby.director;

import org.jspecify.annotations.NullMarked;
