/**
 * Does the work that a standby needs once, on the active broker with the lowest id: topics, groups, policies, schemas and the promotion. It uses
 * the copiers of {@code migration}, as a client of both clusters. Each step can be repeated, so another broker can take over at any time.
 */
@NullMarked
package io.millrace.standby.director;

import org.jspecify.annotations.NullMarked;
