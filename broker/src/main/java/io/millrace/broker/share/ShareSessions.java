package io.millrace.broker.share;

import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.share.SharePartitionKey;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    /** Maximum number of partitions of all sessions. */
    private static final int PARTITIONS_MAX = 200_000;

    private final ShareEnvironment environment;
    private final SharePartitions partitions;
    private final int sessionsMax;
    /** Guarded by this. */
    private final Map<Member, ShareSession> sessions = new HashMap<>();
    /** Number of partitions of all sessions. Guarded by this. */
    private int partitionCount;

    /** @param sessionsMax {@code group.share.max.share.sessions} */
    public ShareSessions(ShareEnvironment environment, SharePartitions partitions, int sessionsMax) {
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
            if (known == null && sessions.size() >= sessionsMax) {
                return Result.failed(Errors.SHARE_SESSION_LIMIT_REACHED);
            }
            ShareSession created = new ShareSession(request);
            if (sessions.isEmpty()) {
                scheduleConnectionCheck();
            }
            partitionCount -= known == null ? 0 : known.size();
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

    /** Changes the partitions of a session. Returns SHARE_SESSION_LIMIT_REACHED if there would be too many. */
    public synchronized Errors update(
            Member member,
            ShareSession session,
            Collection<SharePartitionKey> added,
            Collection<SharePartitionKey> removed) {
        if (sessions.get(member) != session) {
            return Errors.SHARE_SESSION_NOT_FOUND;
        }
        if (partitionCount + added.size() > PARTITIONS_MAX) {
            return Errors.SHARE_SESSION_LIMIT_REACHED;
        }
        partitionCount -= session.size();
        session.update(added, removed);
        partitionCount += session.size();
        return Errors.NONE;
    }

    /** Ends a session, and releases the records of its member. */
    public void close(Member member, ShareSession session) {
        synchronized (this) {
            if (!sessions.remove(member, session)) {
                return;
            }
            partitionCount -= session.size();
        }
        var _ = partitions
                .release(member.groupId(), member.memberId())
                .whenComplete((_, _) -> closeIfUnused(member.groupId()));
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

    private void closeDisconnected() {
        List<Map.Entry<Member, ShareSession>> disconnected;
        synchronized (this) {
            disconnected = sessions.entrySet().stream()
                    .filter(entry -> !entry.getValue().isConnected())
                    .map(Map.Entry::copyOf)
                    .toList();
        }
        disconnected.forEach(entry -> close(entry.getKey(), entry.getValue()));
        partitions.closeStale();
        synchronized (this) {
            if (!sessions.isEmpty()) {
                scheduleConnectionCheck();
            }
        }
    }
}
