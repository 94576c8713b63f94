/**
 * Handlers for share groups (KIP-932): membership, fetches and acknowledgements of their members, and the requests of
 * other brokers to the share coordinator.
 */
@NullMarked
package io.millrace.queues.requests;

import org.jspecify.annotations.NullMarked;
