/**
 * The share coordinator (KIP-932). It stores which records a share group has finished, in {@code __share_group_state}.
 * The leader of a partition reads this state when it starts to serve a group, and writes it before it confirms an
 * acknowledgement.
 *
 * <pre>
 * {@link io.millrace.coordinator.share.ShareStateStore}     one request about one group and partition -> result
 * {@link io.millrace.coordinator.share.ShareCoordinator}    the store for the shards that this broker leads
 * ShareCoordinatorShard   decides requests: fences old leaders, merges states
 * </pre>
 */
@NullMarked
package io.millrace.coordinator.share;

import org.jspecify.annotations.NullMarked;
