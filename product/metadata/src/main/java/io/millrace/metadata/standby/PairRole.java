package io.millrace.metadata.standby;

import java.util.List;
import java.util.Optional;

/**
 * The role of this cluster towards one other cluster. The component names are stored.
 *
 * @param peerLink after a promotion, the link with which the former primary follows this cluster. It has the logins for both
 * @param otherTopics the topics that were in the link at that promotion although its patterns leave them out, such as those of dead letters
 */
public record PairRole(RoleEpoch epoch, Kind kind, Optional<StandbyLink> peerLink, List<String> otherTopics) {
    public enum Kind {
        PRIMARY,
        /** A primary that takes no records during a planned switch. It goes on if the switch is abandoned. */
        YIELDING,
        /** A former primary that has learned of a forced promotion. It neither takes nor copies records until an operator decides. */
        DEPOSED,
        STANDBY,
        /** A former standby that has left the pair. Both clusters take records. */
        DETACHED
    }

    public PairRole(RoleEpoch epoch, Kind kind) {
        this(epoch, kind, Optional.empty(), List.of());
    }

    public PairRole as(Kind next) {
        return new PairRole(epoch, next, peerLink, otherTopics);
    }

    /** Whether this cluster has been the primary, and refuses what its clients still send. */
    public boolean refusesClients() {
        return kind == Kind.YIELDING || kind == Kind.DEPOSED;
    }
}
