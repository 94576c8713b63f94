package io.millrace.broker.cluster.controller;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.quorum.ratis.QuorumMembership;
import io.millrace.quorum.ratis.RatisSettings;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.VoterPlan;
import io.millrace.quorum.ratis.state.VoterPlan.Availability;
import io.millrace.quorum.ratis.state.VoterPlan.Candidate;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the metadata quorum, one member at a time, until the right brokers of the cluster
 * vote ({@link VoterPlan}). Owned by the thread that calls {@link #tick}.
 */
public final class QuorumVoters {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumVoters.class);
    /** A voter that is fenced for longer is replaced, if another broker can vote. Longer than a restart takes. */
    private static final long REPLACE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long UNSETTLED = -1;

    private final QuorumMembership membership;
    private final VoterChangeBackoff backoff = new VoterChangeBackoff();
    private final Map<Integer, Long> fencedSince = new HashMap<>();
    /** The last change, until its outcome has been handled. */
    private @Nullable Change change;

    private boolean lastChangeFailed;
    private long retryAtNanos = System.nanoTime();

    /** Version of an image whose brokers are all reachable and have the right roles. The loss of one changes the image. */
    private long settledVersion = UNSETTLED;

    private record Change(
            List<QuorumMember> from, List<QuorumMember> to, long startNanos, CompletableFuture<Void> outcome) {}

    public QuorumVoters(QuorumMembership membership) {
        this.membership = membership;
    }

    /** @param mayChange whether this broker is the controller and its image is up to date */
    void tick(ClusterImage image, long nowNanos, boolean mayChange) throws IOException {
        updateFenced(image, nowNanos);
        boolean idle = isIdle(nowNanos);
        if (!mayChange) {
            settledVersion = UNSETTLED;
        } else if (idle && image.version() != settledVersion) {
            startNextChange(image, nowNanos);
        }
    }

    private void updateFenced(ClusterImage image, long nowNanos) {
        fencedSince.keySet().retainAll(image.brokers().keySet());
        for (BrokerRegistration broker : image.brokers().values()) {
            if (broker.fenced()) {
                fencedSince.putIfAbsent(broker.id(), nowNanos);
            } else {
                fencedSince.remove(broker.id());
            }
        }
    }

    /** Whether the next change may start: the last one has ended and, if it failed, some time has passed. */
    private boolean isIdle(long nowNanos) {
        @Nullable Change last = change;
        if (last != null && !last.outcome.isDone()) {
            return false;
        }
        if (last != null) {
            change = null;
            if (last.outcome.isCompletedExceptionally()) {
                backoff.failed(last.from, last.to, last.startNanos, nowNanos);
                retryAtNanos = nowNanos + RETRY_NANOS;
                logFailure(last.outcome.exceptionNow());
            } else {
                lastChangeFailed = false;
            }
        }
        return nowNanos - retryAtNanos >= 0;
    }

    /** Logs only the first of several failures in a row. */
    private void logFailure(Throwable failure) {
        if (lastChangeFailed) {
            LOG.debug("Changing the members of the metadata quorum has failed again", failure);
        } else {
            LOG.info("Cannot change the members of the metadata quorum yet, will retry: {}", failure.toString());
        }
        lastChangeFailed = true;
    }

    private void startNextChange(ClusterImage image, long nowNanos) throws IOException {
        List<QuorumMember> members = membership.members();
        List<Candidate> candidates = candidates(image, members, nowNanos);
        Optional<List<QuorumMember>> next =
                candidates.isEmpty() ? Optional.empty() : VoterPlan.next(members, candidates);
        if (next.isPresent()) {
            change = new Change(members, next.get(), nowNanos, membership.step(members, next.get()));
        } else if (!candidates.isEmpty()
                && fencedSince.isEmpty()
                && candidates.stream().allMatch(each -> each.availability() == Availability.REACHABLE)) {
            settledVersion = image.version();
        }
    }

    /** The brokers of the cluster; empty while not even the leader of the quorum has been admitted. */
    private List<Candidate> candidates(ClusterImage image, List<QuorumMember> members, long nowNanos) {
        Map<String, String> addresses =
                members.stream().collect(Collectors.toMap(QuorumMember::peer, QuorumMember::address));
        List<Candidate> candidates = image.members().values().stream()
                .map(broker -> candidate(broker, image, addresses, nowNanos))
                .toList();
        Optional<String> leader = membership.leader();
        return candidates.stream().anyMatch(candidate -> leader.equals(Optional.of(candidate.peer())))
                ? candidates
                : List.of();
    }

    /**
     * A member keeps the address that the quorum has for it; the real one is in the image. A broker that has not
     * registered yet receives the metadata, which it needs to register, but is no voter.
     */
    private Candidate candidate(
            ClusterMember broker, ClusterImage image, Map<String, String> addresses, long nowNanos) {
        String peer = RatisSettings.peerId(broker.id(), broker.directory());
        @Nullable String rack = broker.rack();
        boolean registered = image.brokers().containsKey(broker.id());
        return new Candidate(
                peer,
                addresses.getOrDefault(peer, broker.address()),
                rack == null ? "" : rack,
                presence(peer, broker.id(), image, nowNanos),
                registered && broker.mayVote());
    }

    private Availability presence(String peer, int brokerId, ClusterImage image, long nowNanos) {
        if (image.brokers().containsKey(brokerId) && isToBeReplaced(brokerId, image, nowNanos)) {
            return Availability.LOST;
        }
        return membership.isConnected(peer) && !backoff.isPaused(peer, nowNanos)
                ? Availability.REACHABLE
                : Availability.UNREACHABLE;
    }

    /** A broker that has never registered does not count. */
    public static boolean hasTwoBrokers(ClusterImage image) {
        return image.members().keySet().stream()
                        .filter(image.brokers()::containsKey)
                        .count()
                == 2;
    }

    /** Of two brokers, one that stops is replaced immediately: the other one cannot commit anything without it. */
    private boolean isToBeReplaced(int brokerId, ClusterImage image, long nowNanos) {
        if (hasTwoBrokers(image)) {
            return !image.isActiveBroker(brokerId);
        }
        @Nullable Long since = fencedSince.get(brokerId);
        return since != null && nowNanos - since >= REPLACE_AFTER_NANOS;
    }
}
