/**
 * The classic group protocol (KIP-62, KIP-345, KIP-394, KIP-429, KIP-814): one class per request, and
 * {@link ClassicRebalance}, which the requests start and complete. {@link ClassicGroupUpdate} collects what a request
 * changes.
 */
@NullMarked
package io.millrace.coordinator.group.classic;

import org.jspecify.annotations.NullMarked;
