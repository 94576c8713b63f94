package io.millrace.broker.api.fetch;

import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateBudget.Priority;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The fetch sessions of a broker (KIP-227). Their number and their heap are limited. Without room, a new session replaces
 * those that were unused for two minutes, or else smaller ones that are at least two minutes old. Otherwise the client gets
 * no session, and names all its partitions in each fetch. Thread-safe.
 */
public final class FetchSessions {

    static final long EVICTION_MS = 120_000;
    /** A fetch with more partitions gets no session. */
    static final int PARTITIONS_MAX = 100_000;
    /** Session id of requests and responses without a session. */
    static final int NO_SESSION = 0;

    private final int slots;
    private final StateBudget budget;
    private final Map<Integer, FetchSession> sessions = new ConcurrentHashMap<>();

    /** The bytes with which each session counts for the budget, by id. Changed under the lock of this. */
    private final Map<Integer, Long> countedBytes = new ConcurrentHashMap<>();

    /** @param slots max.incremental.fetch.session.cache.slots */
    public FetchSessions(int slots, StateBudget budget) {
        this.slots = slots;
        this.budget = budget;
    }

    @Nullable
    FetchSession session(int id) {
        return sessions.get(id);
    }

    void remove(int id) {
        FetchSession session = sessions.get(id);
        if (session != null) {
            session.close();
            synchronized (this) {
                sessions.remove(id);
                budget.add(-Objects.requireNonNullElse(countedBytes.remove(id), 0L));
            }
        }
    }

    /** Applies an incremental request to its session. A session that outgrows the budget ends; its client starts another. */
    Errors update(FetchSession session, FetchRequestData request, boolean byTopicId, long nowMs) {
        Errors error = session.update(request, byTopicId, nowMs);
        return session.heapBytes() == countedBytes.getOrDefault(session.id(), -1L) || recount(session)
                ? error
                : Errors.FETCH_SESSION_ID_NOT_FOUND;
    }

    /** Returns whether the session still exists. */
    private synchronized boolean recount(FetchSession session) {
        Long counted = countedBytes.get(session.id());
        if (counted == null) {
            return false;
        }
        long bytes = session.heapBytes();
        if (!budget.hasRoom(bytes - counted, Priority.ONGOING)) {
            budget.limited("Ended a fetch session that has grown");
            remove(session.id());
            return false;
        }
        budget.add(bytes - counted);
        countedBytes.put(session.id(), bytes);
        return true;
    }

    /** Returns null if there is no room for a new session. */
    synchronized @Nullable FetchSession create(List<FetchedPartition> partitions, boolean usesTopicIds, long nowMs) {
        int size = partitions.size();
        if (size > PARTITIONS_MAX || (sessions.size() >= slots && !evict(size, nowMs))) {
            return null;
        }
        long bytes = FetchSession.heapBytes(partitions);
        while (!budget.hasRoom(bytes, Priority.NEW)) {
            if (bytes > budget.limitBytes(Priority.NEW) || !evict(size, nowMs)) {
                budget.limited("Served a fetch without a session");
                return null;
            }
        }
        FetchSession created = new FetchSession(freeId(), usesTopicIds, partitions, nowMs);
        budget.add(bytes);
        countedBytes.put(created.id(), bytes);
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
        evicted.ifPresent(session -> remove(session.id()));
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
