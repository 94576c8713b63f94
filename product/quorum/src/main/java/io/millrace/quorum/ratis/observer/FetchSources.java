package io.millrace.quorum.ratis.observer;

import io.millrace.metadata.ClusterImage;
import io.millrace.quorum.ratis.peer.PeerNetwork;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumView;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Chooses the broker from which an observer fetches. Owned by the observer's thread. */
final class FetchSources {
    private final String self;
    private final PeerNetwork network;
    private @Nullable String current;
    private List<String> voters = List.of();
    private int attempts;

    /** Voters to which this broker may have a connection that it needs only while it looks for the leader. */
    private final Set<String> tried = new HashSet<>();

    FetchSources(String self, PeerNetwork network) {
        this.self = self;
        this.network = network;
    }

    /** Without a source it takes the next of the last known voters, and after them of all other brokers. Empty if it knows none. */
    Optional<String> current(ClusterImage image) {
        if (current == null) {
            Map<String, String> brokers = QuorumMember.addresses(image);
            List<String> others = Stream.concat(voters.stream(), brokers.keySet().stream())
                    .filter(peer -> !peer.equals(self))
                    .distinct()
                    .toList();
            if (others.isEmpty()) {
                return Optional.empty();
            }
            String next = others.get(Math.floorMod(attempts++, others.size()));
            if (brokers.containsKey(next)) {
                network.addAddress(next, brokers.get(next));
            }
            current = next;
        }
        tried.add(current);
        return Optional.of(current);
    }

    void use(String peer) {
        current = peer;
    }

    /** The source has failed, or has no leader. */
    void leave(String source) {
        if (!voters.contains(source)) {
            network.release(source);
        }
        current = null;
    }

    /** Handles the view of a voter. While its leader cannot be reached, the voter stays the source. */
    void heardFromVoter(String source, QuorumView view) {
        learnVoters(view);
        if (view.leader().isEmpty()) {
            leave(source);
            return;
        }
        attempts = 0;
        if (view.isLedBy(source)) {
            tried.remove(source);
            tried.forEach(network::release);
            tried.clear();
        }
        view.leader().filter(network::isConnected).ifPresent(this::use);
    }

    /** Handles the view of another observer, which may know newer voters. */
    void heardFromObserver(String source, QuorumView view) {
        if (view.leader().isPresent() && learnVoters(view)) {
            attempts = 0;
        }
        leave(source);
    }

    /** Returns whether they have changed. */
    private boolean learnVoters(QuorumView view) {
        List<String> before = voters;
        List<QuorumMember> others = view.members().stream()
                .filter(member -> !member.peer().equals(self))
                .toList();
        others.forEach(voter -> network.addAddress(voter.peer(), voter.address()));
        voters = others.stream().map(QuorumMember::peer).toList();
        return !voters.equals(before);
    }
}
