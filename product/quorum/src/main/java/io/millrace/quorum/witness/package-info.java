/** Small files that record how much metadata this broker has had, so that a start can tell a loss from a torn write or a new broker. */
@NullMarked
package io.millrace.quorum.witness;

import org.jspecify.annotations.NullMarked;
