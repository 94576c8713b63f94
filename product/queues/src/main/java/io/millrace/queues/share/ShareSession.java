package io.millrace.queues.share;

import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.share.SharePartitionKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** The partitions that one member of a share group fetches from this broker. Guarded by its own lock. */
public final class ShareSession {
    private final Set<SharePartitionKey> partitions = new LinkedHashSet<>();
    private int epoch = 1;
    private RequestContext latestRequest;

    /** For the session that the HTTP workers of a group share, the time at which it is unused. */
    private OptionalLong leaseEndMs = OptionalLong.empty();

    private boolean leaseEnded;

    ShareSession(RequestContext request) {
        this.latestRequest = request;
    }

    /** Accepts the next request of the session. False if its epoch is not the expected one. */
    synchronized boolean accept(int requestEpoch, RequestContext request) {
        if (requestEpoch != epoch) {
            return false;
        }
        epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        latestRequest = request;
        return true;
    }

    synchronized int size() {
        return partitions.size();
    }

    synchronized boolean has(SharePartitionKey partition) {
        return partitions.contains(partition);
    }

    synchronized void update(Collection<SharePartitionKey> added, Collection<SharePartitionKey> removed) {
        partitions.addAll(added);
        removed.forEach(partitions::remove);
    }

    /** All partitions, starting with another one for each request, so that none is neglected. */
    public synchronized List<SharePartitionKey> partitions() {
        List<SharePartitionKey> rotated = new ArrayList<>(partitions);
        if (!rotated.isEmpty()) {
            Collections.rotate(rotated, epoch % rotated.size());
        }
        return rotated;
    }

    /** Makes the session independent of its connection until a time. False if it has ended. */
    synchronized boolean leaseUntil(long endMs) {
        leaseEndMs = OptionalLong.of(endMs);
        return !leaseEnded;
    }

    synchronized boolean isLeased() {
        return leaseEndMs.isPresent();
    }

    /** Ends the lease, unless it was just renewed. */
    synchronized boolean tryEndLease(long nowMs) {
        leaseEnded |= !isInUse(nowMs);
        return leaseEnded;
    }

    synchronized boolean isInUse(long nowMs) {
        return isLeased() ? nowMs < leaseEndMs.getAsLong() : latestRequest.connected();
    }
}
