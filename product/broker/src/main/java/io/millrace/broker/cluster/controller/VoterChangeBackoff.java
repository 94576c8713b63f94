package io.millrace.broker.cluster.controller;

import io.millrace.quorum.ratis.state.QuorumMember;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Delays changes of the metadata quorum for members whose last change failed. A change that fails can take half a
 * minute, in which no other is possible. So its members wait for twice as long as it took, and others get their turn.
 * Owned by one thread.
 */
final class VoterChangeBackoff {
    private final Map<String, Long> pausedUntil = new HashMap<>();

    void failed(List<QuorumMember> from, List<QuorumMember> to, long startNanos, long nowNanos) {
        long pauseNanos = 2 * (nowNanos - startNanos);
        changedPeers(from, to).forEach(peer -> pausedUntil.put(peer, nowNanos + pauseNanos));
    }

    boolean isPaused(String peer, long nowNanos) {
        pausedUntil.values().removeIf(until -> nowNanos - until >= 0);
        return pausedUntil.containsKey(peer);
    }

    private static Set<String> changedPeers(Collection<QuorumMember> from, Collection<QuorumMember> to) {
        return to.stream()
                .filter(Predicate.not(from::contains))
                .map(QuorumMember::peer)
                .collect(Collectors.toSet());
    }
}
