package io.millrace.quorum.ratis.role;

import io.millrace.quorum.ratis.state.QuorumView;
import java.util.OptionalLong;

/** The state of Ratis and of the observer on this broker, as read for one event. */
public record RoleStatus(Ratis ratis, Observer observer, QuorumView view) {
    /** The Ratis server. */
    public sealed interface Ratis {
        record Stopped() implements Ratis {}

        /** @param isVoter according to the newest configuration in its log */
        record Running(boolean isVoter, boolean hasLeader, long appliedIndex, boolean hasOutdatedTimeouts)
                implements Ratis {}

        /**
         * It has shut down by itself.
         *
         * @param isMember whether the metadata has this broker
         */
        record Ended(boolean isVoter, boolean isMember) implements Ratis {}
    }

    /**
     * The observer.
     *
     * @param index of the last entry on its disk; -1 without files
     * @param outsideGroupAtNanos when it sent the last fetch, if the leader has answered that this broker has no part in the Raft group
     */
    public record Observer(boolean isRunning, long index, OptionalLong outsideGroupAtNanos) {}
}
