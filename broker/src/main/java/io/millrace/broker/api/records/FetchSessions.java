package io.millrace.broker.api.records;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The fetch sessions of a broker (KIP-227). Their number is limited. If all slots are taken, a new session replaces one
 * that was unused for two minutes, or else a smaller one that is at least two minutes old. Otherwise the client gets no
 * session. Thread-safe.
 */
public final class FetchSessions {
    /** Kafka's default of max.incremental.fetch.session.cache.slots. */
    public static final int DEFAULT_SLOTS = 1000;

    static final long EVICTION_MS = 120_000;
    /** A fetch with more partitions gets no session. */
    static final int PARTITIONS_MAX = 100_000;
    /** Session id of requests and responses without a session. */
    static final int NO_SESSION = 0;

    private final int slots;
    private final Map<Integer, FetchSession> sessions = new ConcurrentHashMap<>();

    /** @param slots max.incremental.fetch.session.cache.slots */
    public FetchSessions(int slots) {
        this.slots = slots;
    }

    @Nullable
    FetchSession session(int id) {
        return sessions.get(id);
    }

    void remove(int id) {
        sessions.remove(id);
    }

    /** Returns null if there is no slot for a new session. */
    synchronized @Nullable FetchSession create(List<FetchedPartition> partitions, boolean usesTopicIds, long nowMs) {
        int size = partitions.size();
        if (size > PARTITIONS_MAX || (sessions.size() >= slots && !evict(size, nowMs))) {
            return null;
        }
        FetchSession created = new FetchSession(freeId(), usesTopicIds, partitions, nowMs);
        sessions.put(created.id(), created);
        return created;
    }

    private boolean evict(int newSize, long nowMs) {
        Optional<FetchSession> stale = sessions.values().stream()
                .min(Comparator.comparingLong(FetchSession::lastUsedMs))
                .filter(session -> nowMs - session.lastUsedMs() > EVICTION_MS);
        Optional<FetchSession> evicted = stale.or(() -> sessions.values().stream()
                .filter(session -> nowMs - session.createdMs() > EVICTION_MS)
                .min(Comparator.comparingInt(FetchSession::size))
                .filter(session -> session.size() < newSize));
        evicted.ifPresent(session -> sessions.remove(session.id()));
        return evicted.isPresent();
    }

    private int freeId() {
        int id;
        do {
            id = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        } while (sessions.containsKey(id));
        return id;
    }

    public int size() {
        return sessions.size();
    }
}
