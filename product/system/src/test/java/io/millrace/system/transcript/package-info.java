/** Runs the transcripts of state machines, for the tests of other modules. */
@NullMarked
package io.millrace.system.transcript;

import org.jspecify.annotations.NullMarked;
