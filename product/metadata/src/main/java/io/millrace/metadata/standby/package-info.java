/**
 * The state of a standby cluster: its {@link io.millrace.metadata.standby.StandbyLink} to the primary, and the {@link
 * io.millrace.metadata.standby.CopyMark} of each topic. {@code StandbyMarks} stores both.
 */
@NullMarked
package io.millrace.metadata.standby;

import org.jspecify.annotations.NullMarked;
