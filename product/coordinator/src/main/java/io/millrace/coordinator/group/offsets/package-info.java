/**
 * Committed offsets: one class per request, and their expiration. {@link OffsetRequestValidation} has the rules of each
 * group type. Deletion and expiration return tombstones, which take effect when they are replayed.
 */
@NullMarked
package io.millrace.coordinator.group.offsets;

import org.jspecify.annotations.NullMarked;
