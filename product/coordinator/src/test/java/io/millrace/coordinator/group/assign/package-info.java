/** Randomized tests of the server-side assignors. */
@NullMarked
package io.millrace.coordinator.group.assign;

import org.jspecify.annotations.NullMarked;
