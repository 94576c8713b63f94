package io.millrace.quorum.ratis;

import io.millrace.quorum.local.CorruptMetadataException;
import io.millrace.quorum.ratis.peer.HandshakeRejection;
import io.millrace.quorum.ratis.peer.OlderCopies;
import io.millrace.quorum.ratis.peer.PeerNetwork;
import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.peer.PositionVerdict;
import io.millrace.quorum.ratis.state.AppliedState;
import io.millrace.quorum.ratis.state.AppliedStateListener;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumView;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rejects peers whose storage lacks entries they have confirmed, according to the replicated state. Thread-safe. */
final class ConfirmedPositions implements PeerNetwork.PositionCheck {
    private static final Logger LOG = LoggerFactory.getLogger(ConfirmedPositions.class);

    private final Supplier<QuorumRole> role;
    private final Supplier<AppliedState> applied;
    private final AppliedStateListener listener;

    /** Guarded by its own lock. */
    private final OlderCopies olderCopies;

    ConfirmedPositions(
            String self, Supplier<QuorumRole> role, Supplier<AppliedState> applied, AppliedStateListener listener) {
        this.olderCopies = new OlderCopies(self);
        this.role = role;
        this.applied = applied;
        this.listener = listener;
    }

    @Override
    public PeerPosition own() {
        return role.get().positionForHandshake();
    }

    @Override
    public PeerPosition confirmed(String peer) {
        return applied.get()
                .state()
                .positions()
                .getOrDefault(peer, PeerPosition.NONE)
                .max(role.get().confirmedBy(peer));
    }

    @Override
    public PositionVerdict judge(String peer, PeerPosition stated, PeerPosition confirmed) {
        PeerPosition own = own();
        QuorumView view = role.get().view();
        Set<String> voters = view.members().stream().map(QuorumMember::peer).collect(Collectors.toSet());
        PositionVerdict verdict;
        synchronized (olderCopies) {
            verdict = olderCopies.judge(
                    peer,
                    stated,
                    confirmed,
                    new OlderCopies.Quorum(own, view.leader().isPresent(), voters));
        }
        if (verdict == PositionVerdict.EXCUSE) {
            LOG.warn(
                    "Most voters run on older copies of their data directories, as after a restore from snapshots. This broker has the"
                            + " newest metadata, so the cluster continues with them. Records that no copy has are lost");
        }
        return verdict;
    }

    @Override
    public void rejectedBy(String peer, HandshakeRejection rejection) {
        if (rejection.kind() != HandshakeRejection.Kind.OUTDATED) {
            return;
        }
        Optional<RaftNode> node = role.get().raft().filter(RaftNode::hasCommittedWithOthers);
        boolean isLeader = node.filter(RaftNode::isLeader).isPresent();
        OlderCopies.Reaction reaction;
        synchronized (olderCopies) {
            reaction = olderCopies.rejected(node.isPresent(), isLeader);
        }
        switch (reaction) {
            case STOP_BROKER -> listener.failed(new CorruptMetadataException(rejection.message()));
            case STEP_DOWN -> {
                LOG.info("This broker gives up the controller role, because peer {} does not accept it", peer);
                node.ifPresent(RaftNode::stepDown);
            }
            case WARN ->
                LOG.warn(
                        "Broker {} does not accept this controller, because the cluster has continued from older copies of data directories."
                                + " Stop that broker, move its directory 'meta' away, and start it with --join. It keeps its records",
                        RatisSettings.brokerId(peer));
            case NONE -> {}
        }
    }
}
