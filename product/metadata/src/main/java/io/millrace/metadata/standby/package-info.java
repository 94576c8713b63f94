/**
 * The values of a standby's state: its {@link io.millrace.metadata.standby.StandbyLink} to the primary, the {@link
 * io.millrace.metadata.standby.CopyMark} of each topic, and the progress of the copy. {@code StateParts} declares their parts.
 */
@NullMarked
package io.millrace.metadata.standby;

import org.jspecify.annotations.NullMarked;
