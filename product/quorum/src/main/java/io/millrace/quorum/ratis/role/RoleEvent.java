package io.millrace.quorum.ratis.role;

import io.millrace.quorum.ratis.peer.PeerPosition;
import java.util.Map;
import java.util.Optional;

/** An input of {@link RoleStateMachine}. A time is that of the monotonic clock. */
public sealed interface RoleEvent {
    /**
     * The broker has started, and has read its files.
     *
     * @param leftAt the position of the files of Ratis, if the broker has left the Raft group
     * @param observerIndex the last entry in the observer's files; -1 without any
     */
    record Loaded(boolean hasRatisFiles, Optional<PeerPosition> leftAt, long observerIndex) implements RoleEvent {}

    /** Comes at intervals. */
    record Checked(RoleStatus status) implements RoleEvent {}

    /** Answers {@link RoleEffect.BeginChange}. {@link ChangeEnded} follows when its effects are executed. */
    record ChangeBegun(RoleStatus status) implements RoleEvent {}

    record ChangeEnded() implements RoleEvent {}

    /** A leader has sent entries or a snapshot, while Ratis does not run. Changes no state. */
    record LeaderCalled() implements RoleEvent {}

    /**
     * The same for the request of a vote.
     *
     * @param observesLeader whether the observer knows a leader
     */
    record CandidateCalled(boolean observesLeader) implements RoleEvent {}

    /** A leader has announced itself, which it does only to brokers that are no voters. */
    record LeaderAnnounced(RoleStatus status) implements RoleEvent {}

    /** Ratis is about to start. Its log says that peers have confirmed these positions. */
    record RatisLogRead(Map<String, PeerPosition> confirmed) implements RoleEvent {}

    record RatisStarted(long nowNanos) implements RoleEvent {}

    record RatisStopped(PeerPosition position) implements RoleEvent {}

    /** From now on it is no failure if Ratis shuts down. */
    record ShutdownBegun() implements RoleEvent {}

    /** Ratis and the observer stop, and must not start again. */
    record Closed() implements RoleEvent {}
}
