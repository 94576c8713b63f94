/**
 * Deliveries of one partition's records to the members of a share group (KIP-932): a state machine without threads,
 * clocks or I/O. {@link io.millrace.coordinator.share.delivery.ShareDeliveries} is its only entrance.
 */
@NullMarked
package io.millrace.coordinator.share.delivery;

import org.jspecify.annotations.NullMarked;
