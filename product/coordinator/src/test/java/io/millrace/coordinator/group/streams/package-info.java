/** Tests of streams groups. */
@NullMarked
package io.millrace.coordinator.group.streams;

import org.jspecify.annotations.NullMarked;
