package io.millrace.quorum.ratis.role;

/** An output of {@link RoleStateMachine}. The effects of one event are executed in their order. All but {@link BeginChange} wait for the disk. */
public sealed interface RoleEffect {
    /** Asks for {@link RoleEvent.ChangeBegun}, on a thread that may block. */
    record BeginChange() implements RoleEffect {}

    record StartRatis() implements RoleEffect {}

    /** Has no effect if Ratis is stopped. */
    record StopRatis() implements RoleEffect {}

    /** Waits for the running requests, and starts Ratis again. It reads its timeouts only once. */
    record ChangeTimeouts() implements RoleEffect {}

    /** Records on disk that the broker starts without Ratis. */
    record MarkAsLeft() implements RoleEffect {}

    record StartObserver() implements RoleEffect {}

    record StopObserver() implements RoleEffect {}

    record DeleteObserverLog() implements RoleEffect {}

    /** Starts an election before the timeout. */
    record StartElection(String stoppedLeader) implements RoleEffect {}

    /** Ratis has shut down although it is needed. */
    record StopBroker() implements RoleEffect {}
}
