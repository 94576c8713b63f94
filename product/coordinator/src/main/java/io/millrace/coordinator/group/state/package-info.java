/**
 * The state of one partition of {@code __consumer_offsets}: its groups and their offsets. {@link GroupStore} applies
 * changes to it, and nothing else does.
 */
@NullMarked
package io.millrace.coordinator.group.state;

import org.jspecify.annotations.NullMarked;
