package io.millrace.metadata.ratis.observer;

import io.millrace.metadata.ratis.peer.PeerNetwork;
import io.millrace.metadata.ratis.state.QuorumView;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's contact with the brokers that do not vote. It announces itself to those that do not fetch from it. That also finds out whether
 * their address refuses connections. To the others it keeps no connection. A timer calls {@link #tick}; the other methods are safe for any thread.
 */
public final class ObserverContacts {
    private static final Logger LOG = LoggerFactory.getLogger(ObserverContacts.class);

    private final PeerNetwork network;
    private final MetadataFeed feed;
    private final Function<String, CompletableFuture<byte[]>> announcer;
    private final long silenceNanos;
    private final Set<String> announcing = ConcurrentHashMap.newKeySet();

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
        brokers.forEach((peer, address) -> {
            if (view.hasVoter(peer)) {
                return;
            }
            if (!isFetching(peer)) {
                announce(peer, address);
            } else if (!leader.needsRaftOn(peer)) {
                network.release(peer);
            }
        });
    }

    private void announce(String peer, String address) {
        if (announcing.add(peer)) {
            network.addAddress(peer, address);
            var _ = announcer.apply(peer).whenComplete((response, failure) -> {
                announcing.remove(peer);
                if (failure != null) {
                    LOG.debug("Cannot announce this controller to peer {}: {}", peer, failure.toString());
                }
            });
        }
    }
}
