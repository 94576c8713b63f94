/**
 * The share coordinator (KIP-932). It stores which records a share group has finished, in {@code __share_group_state}.
 * The leader of a partition reads this state when it starts to serve a group, and writes it before it confirms an
 * acknowledgement. {@code ShareCoordinatorShard} decides the requests: it fences old leaders, and merges states.
 */
@NullMarked
package io.millrace.queues.state;

import org.jspecify.annotations.NullMarked;
