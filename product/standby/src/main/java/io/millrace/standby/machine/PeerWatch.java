package io.millrace.standby.machine;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.api.standby.StandbyStatus.Peer;
import io.millrace.metadata.standby.PairRole;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Watches the former primary of a promoted cluster for good, because that one can return at any time, also from older disks. */
final class PeerWatch {
    private static final long SETTLED_PAUSE_MS = 2_000;
    private static final long WAITING_PAUSE_MS = 200;

    private PeerWatch() {}

    static Step round(Situation at) {
        return PeerContact.describe(at, false, peer -> {
            if (peer.is(PairRole.Kind.DETACHED)) {
                return end(at);
            }
            if (peer.is(PairRole.Kind.DEPOSED)) {
                return found(at, Peer.READ_ONLY, "");
            }
            if (peer.standbyOf().isEmpty()) {
                return found(at, Peer.PRIMARY, "");
            }
            if (!peer.standbyOf().equals(at.ownId())) {
                return found(at, Peer.STOPPED, "It is the standby of another cluster.");
            }
            return new Step.ReadStatus(Step.Side.OTHER, status -> judge(at, status));
        });
    }

    static Step end(Situation at) {
        return at.become(Optional.empty(), List.of(), new PairRole(at.role.epoch(), at.role.kind()));
    }

    private static Step judge(Situation at, StandbyStatus status) {
        Optional<String> problem = Stream.concat(
                        Stream.of(status.problem()).filter(text -> !text.isEmpty()),
                        status.stoppedTopics().stream().map(topic -> topic.name() + ": " + topic.problem()))
                .findFirst();
        if (problem.isPresent()) {
            return found(at, Peer.STOPPED, problem.get());
        }
        boolean follows = status.state().equals(StandbyStatus.FOLLOWING) && status.lagMs() != StandbyStatus.UNKNOWN;
        return found(at, follows ? Peer.FOLLOWS : Peer.WAITING, "");
    }

    private static Step found(Situation at, String state, String problem) {
        at.found.peerState = state;
        at.found.peerProblem = problem;
        return Step.End.after(state.equals(Peer.WAITING) ? WAITING_PAUSE_MS : SETTLED_PAUSE_MS);
    }
}
