/**
 * Replication quotas (KIP-73): limits the rate at which replicas are copied, at the leader and at the follower.
 */
@NullMarked
package io.millrace.replication.throttle;

import org.jspecify.annotations.NullMarked;
