package io.millrace.queues.share;

import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.protocol.state.HeapSizes;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateBudget.Priority;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The members of share groups that fetch from this broker. When one leaves or its connection ends, others get its
 * records. Safe for any thread.
 */
public final class ShareSessions {
    private static final int INITIAL_EPOCH = 0;
    private static final int FINAL_EPOCH = -1;
    private static final long CONNECTION_CHECK_MS = 1_000;

    /** Shorter than the session of a member, so that the state of an empty group can be reset. */
    private static final long LEASE_MS = 20_000;

    private static final int SESSION_BYTES = 600;
    private static final int PARTITION_BYTES = 110;

    private final ShareEnvironment environment;
    private final SharePartitions partitions;
    private final int sessionsMax;
    private final StateBudget budget;
    private final ReleasedRoom released = new ReleasedRoom();
    /** Guarded by this. */
    private final Map<Member, ShareSession> sessions = new HashMap<>();
    /** @param sessionsMax {@code group.share.max.share.sessions} */
    public ShareSessions(
            ShareEnvironment environment, SharePartitions partitions, int sessionsMax, StateBudget budget) {
        this.budget = budget;
        this.environment = environment;
        this.partitions = partitions;
        this.sessionsMax = sessionsMax;
    }

    public record Member(String groupId, String memberId) {}

    /** The session of a request, or the reason why there is none. */
    public record Result(Errors error, @Nullable ShareSession session) {
        private static Result failed(Errors error) {
            return new Result(error, null);
        }
    }

    public static boolean isInitial(int epoch) {
        return epoch == INITIAL_EPOCH;
    }

    public static boolean isFinal(int epoch) {
        return epoch == FINAL_EPOCH;
    }

    /** Finds the session of a request and checks the epoch. Epoch 0 starts a new session, which replaces an old one. */
    public synchronized Result next(Member member, int epoch, RequestContext request) {
        ShareSession known = sessions.get(member);
        if (isInitial(epoch)) {
            Priority priority = released.has(member.groupId(), 1, 0) ? Priority.RESUMED : Priority.NEW;
            if (known == null && (sessions.size() >= sessionsMax || !admits(heapBytes(member, 0), priority))) {
                return Result.failed(Errors.SHARE_SESSION_LIMIT_REACHED);
            }
            ShareSession created = new ShareSession(request);
            if (sessions.isEmpty()) {
                scheduleConnectionCheck();
            }
            budget.add(heapBytes(member, 0) - (known == null ? 0 : heapBytes(member, known.size())));
            released.changed(member.groupId(), known == null ? 1 : 0, known == null ? 0 : -known.size());
            sessions.put(member, created);
            return new Result(Errors.NONE, created);
        }
        if (known == null) {
            return Result.failed(Errors.SHARE_SESSION_NOT_FOUND);
        }
        return isFinal(epoch) || known.accept(epoch, request)
                ? new Result(Errors.NONE, known)
                : Result.failed(Errors.INVALID_SHARE_SESSION_EPOCH);
    }

    /** Finds or starts the session that all HTTP workers of a group share. It keeps the partitions loaded while they fetch or hold locks. */
    public synchronized Result lease(Member workers, RequestContext request) {
        long endMs = environment.nowMs() + LEASE_MS;
        ShareSession known = sessions.get(workers);
        if (known != null && known.leaseUntil(endMs)) {
            return new Result(Errors.NONE, known);
        }
        Result created = next(workers, INITIAL_EPOCH, request);
        Optional.ofNullable(created.session()).ifPresent(session -> session.leaseUntil(endMs));
        return created;
    }

    /** Changes the partitions of a session. Returns SHARE_SESSION_LIMIT_REACHED if the budget has no room for them. */
    public synchronized Errors update(
            Member member,
            ShareSession session,
            Collection<SharePartitionKey> added,
            Collection<SharePartitionKey> removed) {
        if (sessions.get(member) != session) {
            return Errors.SHARE_SESSION_NOT_FOUND;
        }
        long growth = HeapSizes.sum(
                added, key -> session.has(key) ? 0 : partitionBytes(member) + partitions.bytesToOpen(key));
        if (growth > 0 && !admits(growth, priority(member, session, added))) {
            return Errors.SHARE_SESSION_LIMIT_REACHED;
        }
        int before = session.size();
        session.update(added, removed);
        released.changed(member.groupId(), 0, session.size() - before);
        budget.add((session.size() - before) * partitionBytes(member));
        return Errors.NONE;
    }

    private Priority priority(Member member, ShareSession session, Collection<SharePartitionKey> added) {
        int further = (int) added.stream().filter(key -> !session.has(key)).count();
        if (released.has(member.groupId(), 0, further)) {
            return Priority.RESUMED;
        }
        return session.size() == 0 ? Priority.NEW : Priority.ONGOING;
    }

    private boolean admits(long bytes, Priority priority) {
        boolean hasRoom = budget.hasRoom(bytes, priority);
        if (!hasRoom) {
            budget.limited("Refused a share fetch with SHARE_SESSION_LIMIT_REACHED");
        }
        return hasRoom;
    }

    private static long heapBytes(Member member, int partitionCount) {
        return SESSION_BYTES
                + HeapSizes.of(member.groupId())
                + HeapSizes.of(member.memberId())
                + partitionCount * partitionBytes(member);
    }

    /** Each partition may have come with another request, and so with its own copy of the group ID. */
    private static long partitionBytes(Member member) {
        return PARTITION_BYTES + HeapSizes.of(member.groupId());
    }

    /** Ends a session, and releases the records of its member. */
    public void close(Member member, ShareSession session) {
        synchronized (this) {
            if (!sessions.remove(member, session)) {
                return;
            }
            released.changed(member.groupId(), -1, -session.size());
            budget.add(-heapBytes(member, session.size()));
        }
        var _ = partitions
                .release(member.groupId(), member.memberId())
                .whenComplete((_, _) -> closeIfUnused(member.groupId()));
    }

    /** Forgets the partitions of a group unless it has a session. */
    public void closeLaterIfUnused(String groupId) {
        environment.blocking().execute(() -> closeIfUnused(groupId));
    }

    private synchronized void closeIfUnused(String groupId) {
        if (sessions.keySet().stream().noneMatch(member -> member.groupId().equals(groupId))) {
            partitions.close(groupId);
        }
    }

    private void scheduleConnectionCheck() {
        var _ = environment
                .timer()
                .schedule(CONNECTION_CHECK_MS, () -> environment.blocking().execute(this::closeDisconnected));
    }

    private boolean mayEnd(Member member, ShareSession session) {
        return !session.isLeased()
                || (!partitions.hasLocks(member.groupId()) && session.tryEndLease(environment.nowMs()));
    }

    private void closeDisconnected() {
        List<Map.Entry<Member, ShareSession>> disconnected;
        synchronized (this) {
            disconnected = sessions.entrySet().stream()
                    .filter(entry -> !entry.getValue().isInUse(environment.nowMs()))
                    .map(Map.Entry::copyOf)
                    .toList();
        }
        disconnected.stream()
                .filter(entry -> mayEnd(entry.getKey(), entry.getValue()))
                .forEach(entry -> close(entry.getKey(), entry.getValue()));
        partitions.closeStale();
        synchronized (this) {
            if (!sessions.isEmpty()) {
                scheduleConnectionCheck();
            }
        }
    }
}
