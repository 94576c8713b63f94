package io.millrace.broker.cluster;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends clients to other brokers while this one has no controller. If it is cut off, the others have fenced it, and it names leaders that
 * they have replaced. If they are down instead, it should go on serving. It cannot tell these apart, but a client can, by trying them.
 * Owned by the thread that calls {@link #tick}.
 */
final class ControllerLoss {
    /** Longer than a client needs to try another broker, if its attempt at a third one has to time out first. */
    static final Duration PATIENCE = Duration.ofSeconds(12);

    /** For voters that refuse connections. They have probably stopped, but a firewall can do the same. */
    static final Duration SHORT_PATIENCE = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(ControllerLoss.class);

    private final ClientControl clients;
    private final long sessionNanos;

    /** The others fence a broker after its session, and need a moment to tell clients. */
    private final long firstDisconnectNanos;

    private long nextDisconnectNanos;
    private Duration patience = Duration.ZERO;
    private boolean isSessionOver;

    ControllerLoss(ClientControl clients, long sessionNanos) {
        this.clients = clients;
        this.sessionNanos = sessionNanos;
        firstDisconnectNanos = sessionNanos + sessionNanos / 4;
        nextDisconnectNanos = firstDisconnectNanos;
    }

    /** A voter of the metadata quorum, which is this broker or may refuse connections. */
    record Voter(boolean isSelf, boolean refusesConnections) {}

    /** @param silentNanos see {@link BrokerHeartbeats#silentNanos} */
    void tick(long silentNanos, Supplier<List<Voter>> quorum) {
        // This comes before the first disconnect. KafkaJS would then wait for this broker, which the others no longer
        // name.
        if (silentNanos >= sessionNanos && !isSessionOver) {
            clients.sendConsumersToSilentLeaders();
        }
        isSessionOver = silentNanos >= sessionNanos;
        List<Voter> voters = silentNanos < firstDisconnectNanos ? List.of() : quorum.get();
        int majority = voters.size() / 2 + 1;
        List<Voter> others = voters.stream().filter(voter -> !voter.isSelf()).toList();
        if (others.size() < majority) {
            nextDisconnectNanos = firstDisconnectNanos;
            setPatience(Duration.ZERO);
            return;
        }
        long silent =
                others.stream().filter(voter -> !voter.refusesConnections()).count();
        setPatience(silent >= majority ? PATIENCE : SHORT_PATIENCE);
        if (silentNanos >= nextDisconnectNanos) {
            // Repeated, because the others may have elected new leaders only later. After two sessions, the intervals
            // double.
            nextDisconnectNanos = silentNanos + Math.max(sessionNanos / 4, silentNanos - 2 * sessionNanos);
            clients.disconnectClients();
        }
    }

    private void setPatience(Duration next) {
        if (next.equals(patience)) {
            return;
        }
        if (patience.isZero()) {
            LOG.warn("This broker has had no controller for longer than its session, so other brokers may lead its"
                    + " partitions. It sends clients to them, and serves those that reach no other broker");
        } else if (next.isZero()) {
            LOG.info("This broker has a controller again");
        }
        patience = next;
        clients.sendClientsAway(next);
    }
}
