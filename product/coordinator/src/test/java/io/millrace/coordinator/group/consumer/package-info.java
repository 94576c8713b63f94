/** Checks of a consumer group's state, for the model tests. */
@NullMarked
package io.millrace.coordinator.group.consumer;

import org.jspecify.annotations.NullMarked;
