/**
 * Decides whether a broker runs Ratis, observes the metadata quorum, or does both during a change. {@code QuorumRole} passes the events to the
 * {@link io.millrace.quorum.ratis.role.RoleStateMachine}, and executes its effects.
 */
@NullMarked
package io.millrace.quorum.ratis.role;

import org.jspecify.annotations.NullMarked;
