package io.millrace.coordinator.group.state;

import org.jspecify.annotations.Nullable;

/** The state of a classic group, with the details that only this state has. Deadlines are steady-clock times in ms. */
public sealed interface ClassicGroupState {
    /** Kafka's name of the state, as in DescribeGroups and ListGroups. */
    String stateName();

    /** The group has no members. It may have committed offsets. */
    record Empty() implements ClassicGroupState {
        @Override
        public String stateName() {
            return "Empty";
        }
    }

    /**
     * The join phase: the group waits for the JoinGroup requests of its members.
     *
     * @param initialDelay set while a group that was empty waits for more members
     * @param deadlineMs when the join phase ends even if members are missing
     */
    record PreparingRebalance(@Nullable InitialDelay initialDelay, long deadlineMs) implements ClassicGroupState {
        @Override
        public String stateName() {
            return "PreparingRebalance";
        }
    }

    /** All members know the new generation and wait for the leader's assignment. */
    record CompletingRebalance(PendingSync pendingSync) implements ClassicGroupState {
        @Override
        public String stateName() {
            return "CompletingRebalance";
        }
    }

    /** The leader has sent the assignment. Members may still have to fetch theirs. */
    record Stable(PendingSync pendingSync) implements ClassicGroupState {
        @Override
        public String stateName() {
            return "Stable";
        }
    }

    /** The group does not exist. Used in responses only. */
    record Dead() implements ClassicGroupState {
        @Override
        public String stateName() {
            return "Dead";
        }
    }

    /**
     * The delay of a group's first rebalance ({@code group.initial.rebalance.delay.ms}). It is extended as long as new
     * members join, up to the rebalance timeout.
     *
     * @param delayMs the current delay
     * @param remainingMs by how much it can still be extended
     * @param hasNewMember whether a member has joined during the current delay
     */
    record InitialDelay(int delayMs, int remainingMs, boolean hasNewMember) {
        public InitialDelay withNewMember() {
            return new InitialDelay(delayMs, remainingMs, true);
        }
    }
}
