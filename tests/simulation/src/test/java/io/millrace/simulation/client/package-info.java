/**
 * The simulated clients: plain and idempotent producers, consumers, members of consumer groups, and exactly-once jobs. They send real
 * requests and report the responses to the checkers.
 */
@NullMarked
package io.millrace.simulation.client;

import org.jspecify.annotations.NullMarked;
