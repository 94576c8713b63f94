package io.millrace.network.detour;

import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Decides which clients have to ask another broker for leaders and coordinators, while this one may have outdated metadata. A client is known
 * by its address and client id. Safe for any thread.
 */
public final class ClientDetours {
    /** Further clients are answered at once. */
    static final int CLIENTS_MAX = 10_000;

    /** A client that has not asked for this long has found another broker. librdkafka waits up to ten seconds between attempts. */
    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(12).toNanos();

    /** After this time of answers, a client has to try the other brokers again. */
    private static final long ANSWERED_NANOS = Duration.ofSeconds(30).toNanos();

    private final Map<Asker, Attempts> attempts = new HashMap<>();
    private volatile long patienceNanos;

    private record Asker(InetAddress address, int clientIdHash) {}

    private record Attempts(long firstNanos, long lastNanos) {}

    /** @param patience how long a client has to go on asking. Zero answers all at once */
    public synchronized void setPatience(Duration patience) {
        patienceNanos = patience.toNanos();
        if (patience.isZero()) {
            attempts.clear();
        }
    }

    public boolean isActive() {
        return patienceNanos > 0;
    }

    /** A request for the brokers alone is answered: from it, a new client learns whom else to ask. */
    public static boolean asksForLeaders(ApiMessage request) {
        return request instanceof FindCoordinatorRequestData
                || (request instanceof MetadataRequestData metadata
                        && (metadata.topics() == null || !metadata.topics().isEmpty()));
    }

    /** Records an attempt, and returns whether the connection has to be closed instead of an answer. */
    public synchronized boolean sendsAway(InetAddress address, String clientId, long nowNanos) {
        Asker asker = new Asker(address, clientId.hashCode());
        if (attempts.size() >= CLIENTS_MAX && !attempts.containsKey(asker)) {
            attempts.values().removeIf(each -> hasEnded(each, nowNanos));
            if (attempts.size() >= CLIENTS_MAX) {
                return false;
            }
        }
        Attempts earlier = attempts.get(asker);
        long firstNanos = earlier == null || hasEnded(earlier, nowNanos) ? nowNanos : earlier.firstNanos();
        attempts.put(asker, new Attempts(firstNanos, nowNanos));
        return nowNanos - firstNanos < patienceNanos;
    }

    private boolean hasEnded(Attempts each, long nowNanos) {
        return nowNanos - each.lastNanos() > PAUSE_NANOS_MAX
                || nowNanos - each.firstNanos() > patienceNanos + ANSWERED_NANOS;
    }
}
