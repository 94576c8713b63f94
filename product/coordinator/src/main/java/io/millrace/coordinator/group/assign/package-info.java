/**
 * Server-side assignors for consumer groups (KIP-848). They are pure functions: an {@link Assignor} gets a
 * {@link GroupSpec} and returns the partitions of each member. {@link Assignors} finds them by name.
 */
@NullMarked
package io.millrace.coordinator.group.assign;

import org.jspecify.annotations.NullMarked;
