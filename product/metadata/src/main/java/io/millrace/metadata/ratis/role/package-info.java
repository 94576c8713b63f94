/**
 * Decides whether a broker runs Ratis, observes the metadata quorum, or does both during a change. {@code QuorumRole} passes the events to the
 * {@link io.millrace.metadata.ratis.role.RoleStateMachine}, and executes its effects.
 */
@NullMarked
package io.millrace.metadata.ratis.role;

import org.jspecify.annotations.NullMarked;
