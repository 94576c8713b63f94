/**
 * Keeps this cluster an exact copy of a primary, and promotes it. {@link io.millrace.standby.Standby} runs the parts: {@code records} on every
 * leader, and {@code director} on one broker, which executes what {@code machine} decides. {@code operation} has the requests of commands and of the other cluster.
 */
@NullMarked
package io.millrace.standby;

import org.jspecify.annotations.NullMarked;
