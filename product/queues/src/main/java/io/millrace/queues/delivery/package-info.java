/**
 * Deliveries of one partition's records to the members of a share group (KIP-932): a state machine without threads,
 * clocks or I/O. {@link io.millrace.queues.delivery.ShareDeliveries} is its only entrance.
 */
@NullMarked
package io.millrace.queues.delivery;

import org.jspecify.annotations.NullMarked;
