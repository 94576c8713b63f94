package io.millrace.quorum.ratis.observer;

import io.millrace.quorum.ratis.peer.PeerNetwork;
import io.millrace.quorum.ratis.state.QuorumView;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's contact with the brokers that do not vote. It announces itself to those that do not fetch from it. That also finds out whether
 * their address refuses connections. To the others it keeps no connection, but tries one after another whether they can be reached. A timer calls {@link #tick}; the other methods are safe for any thread.
 */
public final class ObserverContacts {
    private static final Logger LOG = LoggerFactory.getLogger(ObserverContacts.class);

    /** Between the attempts at two observers. Each costs a TLS handshake. */
    private static final long TRY_INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

    /** Longer than two attempts can take, which also time out on a busy broker. */
    private static final long UNREACHABLE_AFTER_NANOS = Duration.ofSeconds(8).toNanos();

    private final PeerNetwork network;
    private final MetadataFeed feed;
    private final Function<String, CompletableFuture<byte[]>> announcer;
    private final long silenceNanos;
    private final Set<String> announcing = ConcurrentHashMap.newKeySet();

    /** The observers that fetch but do not answer, with the start of the first attempt. */
    private final Map<String, Long> unansweredSince = new ConcurrentHashMap<>();

    private final Set<String> unreachable = ConcurrentHashMap.newKeySet();
    private String lastTried = "";
    private long nextTryNanos = System.nanoTime();

    /**
     * @param announcer sends the announcement to a peer
     * @param silence an observer that has not fetched for this long is out of contact
     */
    public ObserverContacts(
            PeerNetwork network,
            MetadataFeed feed,
            Function<String, CompletableFuture<byte[]>> announcer,
            Duration silence) {
        this.network = network;
        this.feed = feed;
        this.announcer = announcer;
        silenceNanos = silence.toNanos();
    }

    /** Whether an observer fetches from this broker. */
    public boolean isFetching(String peer) {
        return network.isConnectedFrom(peer)
                && feed.lastFetch(peer)
                        .filter(last -> System.nanoTime() - last.nanos() < silenceNanos)
                        .isPresent();
    }

    /**
     * @param brokers the addresses of all brokers, by peer id
     * @param leader the log of this broker
     */
    public void tick(Map<String, String> brokers, MetadataFeed.Source leader) {
        QuorumView view = leader.view();
        NavigableSet<String> fetching = new TreeSet<>();
        brokers.forEach((peer, address) -> {
            if (view.hasVoter(peer)) {
                return;
            }
            if (!isFetching(peer)) {
                announce(peer, address);
            } else if (!leader.needsRaftOn(peer)) {
                fetching.add(peer);
            }
        });
        unansweredSince.keySet().retainAll(fetching);
        unreachable.retainAll(unansweredSince.keySet());
        if (!fetching.isEmpty() && System.nanoTime() - nextTryNanos >= 0) {
            nextTryNanos = System.nanoTime() + TRY_INTERVAL_NANOS;
            lastTried = Objects.requireNonNullElse(fetching.higher(lastTried), fetching.first());
            unansweredSince.putIfAbsent(lastTried, System.nanoTime());
        }
        for (String peer : fetching) {
            if (unansweredSince.containsKey(peer)) {
                announce(peer, Objects.requireNonNull(brokers.get(peer)));
            } else {
                network.release(peer);
            }
        }
    }

    /** Forgets the attempts, when this broker does not lead. */
    public void reset() {
        unansweredSince.clear();
        unreachable.clear();
    }

    /** Whether an observer fetches from this broker, but connections to it fail. Followers and clients probably cannot reach it either. */
    public boolean isUnreachable(String peer) {
        return unreachable.contains(peer);
    }

    private void announce(String peer, String address) {
        if (announcing.add(peer)) {
            network.addAddress(peer, address);
            var _ = announcer.apply(peer).whenComplete((response, failure) -> {
                @Nullable Long since = unansweredSince.get(peer);
                if (failure == null) {
                    unansweredSince.remove(peer);
                } else {
                    LOG.debug("Cannot announce this controller to peer {}: {}", peer, failure.toString());
                    if (since != null && System.nanoTime() - since >= UNREACHABLE_AFTER_NANOS) {
                        unreachable.add(peer);
                    }
                }
                announcing.remove(peer);
            });
        }
    }
}
