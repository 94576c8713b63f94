/** Tests of the runtime, and simulated threads, clocks and logs for the tests of all coordinators. */
@NullMarked
package io.millrace.coordinator;

import org.jspecify.annotations.NullMarked;
