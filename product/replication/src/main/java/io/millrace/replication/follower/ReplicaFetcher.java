package io.millrace.replication.follower;

import io.millrace.replication.partition.FollowerPosition;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.throttle.ByteRate;
import io.millrace.replication.throttle.FetchCost;
import io.millrace.replication.throttle.ReplicationThrottle;
import io.millrace.storage.LogAppend;
import io.millrace.system.Backoff;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches partitions from one leader, many with each request. The next fetch is sent when the records of the last
 * response are durable, so that it can report them, or as soon as they are written if the leader has more.
 *
 * <p>Positions that changed meanwhile are reported after {@link LeaderEndpoints#overtakeNanos}, with a fetch that overtakes what is still in
 * progress. It leaves out the partitions whose records are not written yet. If the leader holds the last fetch back
 * because it has no records, only the high watermarks of the response to that fetch are used.
 *
 * <p>Has no thread of its own: runs on those that complete fetches, appends and timers. Holds no lock while it calls
 * others.
 */
final class ReplicaFetcher implements FollowerPartition.Fetcher {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetcher.class);

    private static final long BACKOFF_MS_MIN = 10;
    /** Failures after which the backoff has certainly reached its maximum. */
    private static final int MANY_FAILURES = 16;

    private final int leaderId;
    private final ReplicationEnvironment environment;
    private final ReplicationConfig config;
    private final ReplicationThrottle throttle;
    private final RecordKeeper keeper;
    private final Set<FollowerPartition> waitingForSpace = ConcurrentHashMap.newKeySet();
    private final Supplier<ReplicaState> replicaState;
    private final Map<ReplicaId, FollowerPartition> partitions = new HashMap<>();
    private final FollowerFetchSession session;

    /** The partitions of the last response, and those of earlier ones whose records may not be written yet. Linked, because a walk over a hash table takes as long as when it had all partitions. */
    private final Set<FollowerPartition> received = new LinkedHashSet<>();
    /** Number of the latest fetch. The earlier ones are overtaken. */
    private long latestFetch;

    private boolean fetching;
    private @Nullable CompletableFuture<FetchedRecords> response;
    /** Appends of the last response, while the next fetch waits for them. */
    private @Nullable FetchResponseAppends appends;
    /** Start of the fetch or of the appends that are in progress. */
    private long busySinceNanos;

    /** According to the last response. */
    private volatile long tolerableCopyRate = Long.MAX_VALUE;

    /** Whether a response has arrived since the last check of the contact. */
    private boolean hasResponded;

    /** Whether the last check found no response. */
    private volatile boolean wasSilent;

    /** Whether the next check has to visit the partitions even if the leader has responded. */
    private boolean mayLackContact;

    private boolean checksContact;
    private boolean retryScheduled;
    private boolean backingOff;
    private int failures;
    private boolean closed;

    /** @param replicaState this broker's id and current broker epoch */
    ReplicaFetcher(
            int leaderId,
            ReplicationEnvironment environment,
            ReplicationConfig config,
            ReplicationThrottle throttle,
            RecordKeeper keeper,
            Supplier<ReplicaState> replicaState) {
        this.throttle = throttle;
        this.keeper = keeper;
        this.leaderId = leaderId;
        this.environment = environment;
        this.config = config;
        this.replicaState = replicaState;
        this.session = new FollowerFetchSession(config.fetch());
    }

    /** Fetches this partition as soon as its log is open. */
    void follow(Partition partition, int leaderEpoch) {
        FollowerPartition follower = new FollowerPartition(partition, leaderEpoch, this, keeper, environment.nowMs());
        boolean isFirst;
        synchronized (this) {
            follower.lastEarlierFetch = latestFetch;
            partitions.put(follower.id(), follower);
            session.remove(follower.id());
            mayLackContact = true;
            isFirst = !checksContact;
            checksContact = true;
        }
        if (isFirst) {
            schedule(config.contactCheckMs(), this::checkContact);
        }
        start(follower);
    }

    private void start(FollowerPartition follower) {
        var _ = follower.partition().logAfterTruncation().whenComplete((_, failure) -> {
            if (failure == null) {
                follower.started();
                fetch(follower);
            } else {
                retryLater(follower, MANY_FAILURES);
            }
        });
    }

    /** Only the appends of this fetcher report by themselves that they are durable. Those of an earlier one can be written at any time. */
    private FetchPosition position(FollowerPartition follower) {
        FetchPosition position = follower.position();
        FollowerPosition offsets = position.replica();
        if (offsets.durableOffset() < offsets.fetchOffset() && !follower.hasAppended()) {
            reportWhenDurable(follower, offsets.fetchOffset());
        }
        return position;
    }

    private void reportWhenDurable(FollowerPartition follower, long endOffset) {
        schedule(BACKOFF_MS_MIN, () -> {
            if (!isCurrent(follower)) {
                return;
            }
            if (follower.isDurable(endOffset)) {
                fetch(follower);
            } else {
                reportWhenDurable(follower, endOffset);
            }
        });
    }

    synchronized void unfollow(ReplicaId partition) {
        FollowerPartition removed = partitions.remove(partition);
        if (removed != null) {
            received.remove(removed);
        }
        session.remove(partition);
    }

    synchronized void close() {
        closed = true;
        partitions.clear();
    }

    /** Reports the partition's position to the leader, unless the partition is paused. */
    void reportPosition(ReplicaId partition) {
        FollowerPartition follower;
        synchronized (this) {
            follower = session.contains(partition) ? partitions.get(partition) : null;
        }
        if (follower != null) {
            fetch(follower);
        }
    }

    // ---- the contact with the leader

    /** Visits no partition while the leader responds and has served all of them. */
    private void checkContact() {
        boolean responded;
        List<FollowerPartition> checked;
        synchronized (this) {
            checksContact = !partitions.isEmpty();
            if (!checksContact) {
                return;
            }
            responded = hasResponded;
            hasResponded = false;
            wasSilent = !responded;
            checked = mayLackContact || !responded ? List.copyOf(partitions.values()) : List.of();
            mayLackContact = !responded;
        }
        schedule(config.contactCheckMs(), this::checkContact);
        checkContact(checked, responded);
    }

    private void checkContact(List<FollowerPartition> checked, boolean responded) {
        boolean areAllServed = true;
        for (FollowerPartition partition : checked) {
            areAllServed &= partition.checkContact(responded);
        }
        synchronized (this) {
            mayLackContact |= !areAllServed;
        }
    }

    /** Lets the partitions send their consumers to the leader without further checks. The next check undoes that if the leader has responded. */
    void giveUpIfSilent() {
        List<FollowerPartition> silent;
        synchronized (this) {
            silent = wasSilent ? List.copyOf(partitions.values()) : List.of();
        }
        silent.forEach(FollowerPartition::loseContact);
        synchronized (this) {
            mayLackContact |= !silent.isEmpty();
        }
    }

    /** The leader sends consumers here again at once, so the partitions do not wait for the next check. */
    private void silenceEnded() {
        List<FollowerPartition> all;
        synchronized (this) {
            wasSilent = false;
            all = List.copyOf(partitions.values());
        }
        checkContact(all, true);
    }

    // ---- called by partitions

    @Override
    public synchronized void renewSession() {
        session.renew();
    }

    @Override
    public synchronized void positionChanged(FollowerPartition partition) {
        if (isCurrent(partition)) {
            session.put(partition.id(), () -> position(partition));
        }
    }

    @Override
    public void fetch(FollowerPartition partition) {
        positionChanged(partition);
        fetchIfReady();
    }

    @Override
    public synchronized void pause(FollowerPartition partition) {
        if (isCurrent(partition)) {
            session.remove(partition.id());
            mayLackContact = true;
        }
    }

    @Override
    public boolean throttle(FollowerPartition partition, ByteBuffer batches, long highWatermark) {
        ByteRate rate = throttle.atFollower(partition.partition());
        if (rate == null
                || (throttle.countsOnlyBacklog(rate) && !partition.backlog().isReducedBy(batches, highWatermark))) {
            return false;
        }
        long nowNanos = environment.nanoTime().getAsLong();
        rate.take(
                batches.remaining(),
                throttle.givesWay(partition.partition()) ? tolerableCopyRate : Long.MAX_VALUE,
                nowNanos);
        pause(partition);
        rate.whenReady(nowNanos, this::schedule, () -> {
            partition.throttlingEnded();
            fetch(partition);
        });
        return true;
    }

    @Override
    public void retryLater(FollowerPartition partition, int earlierFailures) {
        pause(partition);
        schedule(backoffMs(earlierFailures), () -> {
            if (isCurrent(partition)) {
                start(partition);
            }
        });
    }

    @Override
    public boolean lacksSpace(FollowerPartition follower) {
        if (!follower.log().isInFullDirectory()) {
            return false;
        }
        follower.partition().foundFullDirectory();
        return FullFollowers.mayStop(
                environment.metadata().image(),
                replicaState.get().replicaId(),
                follower.partition().id());
    }

    @Override
    public void waitForSpace(FollowerPartition follower) {
        pause(follower);
        if (waitingForSpace.add(follower)) {
            schedule(FullFollowers.FETCH_INTERVAL_MS, () -> {
                waitingForSpace.remove(follower);
                if (isCurrent(follower)) {
                    start(follower);
                }
            });
        }
    }

    /** The leader checks what it copies, so the copy itself is not needed. */
    @Override
    public CompletableFuture<Void> checkAtLeader(FollowerPartition partition, long offset) {
        TopicIdPartition id = partition.partition().id();
        return new CopyRequest(id.topicId(), id.partition(), offset, Long.MAX_VALUE)
                .send(environment.leaders(), replicaState.get().replicaId(), leaderId)
                .thenRun(() -> {});
    }

    /** False if the partition has got another leader epoch or fetcher since. */
    private synchronized boolean isCurrent(FollowerPartition partition) {
        return partition.equals(partitions.get(partition.id()));
    }

    private long backoffMs(int earlierFailures) {
        return new Backoff(BACKOFF_MS_MIN, config.backoffMs()).delayMs(earlierFailures);
    }

    private void schedule(long delayMs, Runnable task) {
        if (!environment.schedule(delayMs, task)) {
            LOG.debug("The broker is shutting down: fetching from broker {} ends", leaderId);
        }
    }

    // ---- fetches

    private void fetchIfReady() {
        FetchRequestData request;
        long fetch;
        synchronized (this) {
            if (!isReady()) {
                return;
            }
            detachAppends();
            request = session.nextRequest().setReplicaState(replicaState.get());
            fetching = true;
            busySinceNanos = environment.nanoTime().getAsLong();
            fetch = ++latestFetch;
        }
        CompletableFuture<FetchedRecords> sent = environment.leaders().fetch(leaderId, request);
        synchronized (this) {
            if (fetch == latestFetch) {
                response = sent;
            }
        }
        var _ = sent.whenComplete((fetched, failure) -> {
            if (fetched == null) {
                fetchFailed(fetch, String.valueOf(failure));
            } else {
                LogAppend.together(() -> handleResponse(fetch, fetched));
            }
        });
    }

    /** Whether the next fetch may be sent. If it has to wait only for time to pass, this schedules the next attempt. */
    private boolean isReady() {
        if (closed || backingOff || session.isEmpty()) {
            return false;
        }
        if (!fetching && appends == null) {
            return true;
        }
        if (!session.hasChanges() || session.isStarting() || isResponseArriving()) {
            return false;
        }
        long remainingNanos =
                environment.leaders().overtakeNanos() - (environment.nanoTime().getAsLong() - busySinceNanos);
        if (remainingNanos > 0) {
            scheduleFetch(remainingNanos);
        }
        return remainingNanos <= 0;
    }

    /** Whether overtaking the last fetch would transfer its records a second time. */
    private boolean isResponseArriving() {
        return fetching && response != null && environment.leaders().isArriving(response);
    }

    /**
     * Stops waiting for the appends of the last response. Partitions that are still being written are left out of the
     * next fetch.
     */
    private void detachAppends() {
        if (appends != null) {
            appends.detach();
            appends = null;
            received.stream()
                    .filter(partition -> partition.isWriting() && isCurrent(partition))
                    .forEach(writing -> session.remove(writing.id()));
        }
    }

    private void scheduleFetch(long delayNanos) {
        if (!retryScheduled) {
            retryScheduled = true;
            schedule(TimeUnit.NANOSECONDS.toMillis(delayNanos) + 1, () -> {
                synchronized (this) {
                    retryScheduled = false;
                }
                fetchIfReady();
            });
        }
    }

    private void fetchFailed(long fetch, String cause) {
        long backoffMs;
        synchronized (this) {
            if (closed) {
                return;
            }
            if (fetch != latestFetch) {
                session.renew(); // the leader may have sent high watermarks that are lost
                return;
            }
            fetching = false;
            backingOff = true;
            backoffMs = backoffMs(failures++);
            session.restart();
        }
        LOG.debug("Fetching from broker {} failed; retrying in {} ms. {}", leaderId, backoffMs, cause);
        schedule(backoffMs, () -> {
            synchronized (this) {
                backingOff = false;
            }
            fetchIfReady();
        });
    }

    private void handleResponse(long fetch, FetchedRecords fetched) {
        FetchResponseAppends newAppends = new FetchResponseAppends(fetched, this::appendsReady);
        if (!accept(fetch, fetched, newAppends)) {
            try {
                handleOvertaken(fetch, fetched.response());
            } finally {
                fetched.release();
            }
            return;
        }
        for (FetchableTopicResponse topic : fetched.response().responses()) {
            for (PartitionData data : topic.partitions()) {
                FollowerPartition partition = receive(new ReplicaId(topic.topicId(), data.partitionIndex()));
                if (partition != null) {
                    handleResponse(partition, data, newAppends);
                }
            }
        }
        if (wasSilent) {
            silenceEnded();
        }
        newAppends.allAdded();
        fetchIfReady();
    }

    /** Usually the leader has noticed the later fetch, and responds with an error and no partitions. */
    private void handleOvertaken(long fetch, FetchResponseData overtaken) {
        for (FetchableTopicResponse topic : overtaken.responses()) {
            for (PartitionData data : topic.partitions()) {
                FollowerPartition partition = followedAt(fetch, new ReplicaId(topic.topicId(), data.partitionIndex()));
                if (partition != null) {
                    partition.handleOvertaken(data);
                }
            }
        }
    }

    /** Null if the partition has got another leader epoch or fetcher since that fetch was sent. */
    private synchronized @Nullable FollowerPartition followedAt(long fetch, ReplicaId id) {
        FollowerPartition partition = partitions.get(id);
        return partition != null && partition.lastEarlierFetch < fetch ? partition : null;
    }

    /** Returns false if the response is outdated or has an error. */
    private boolean accept(long fetch, FetchedRecords fetched, FetchResponseAppends newAppends) {
        synchronized (this) {
            if (fetch != latestFetch || closed) {
                return false;
            }
            if (session.handleResponse(fetched.response())) {
                fetching = false;
                failures = 0;
                hasResponded = true;
                appends = newAppends;
                received.removeIf(partition -> !partition.isWriting());
                long nowNanos = environment.nanoTime().getAsLong();
                tolerableCopyRate = FetchCost.tolerableRate(fetched.response(), nowNanos - busySinceNanos);
                busySinceNanos = nowNanos;
                return true;
            }
        }
        fetchFailed(fetch, "Error code " + fetched.response().errorCode());
        return false;
    }

    /** A partition whose log is not open has asked for nothing, so the response is for one that it has replaced. */
    private synchronized @Nullable FollowerPartition receive(ReplicaId id) {
        FollowerPartition partition = partitions.get(id);
        if (partition == null || partition.partition().logIfOpen() == null) {
            return null;
        }
        received.add(partition);
        return partition;
    }

    /** An unexpected failure of one partition does not stop the others. */
    private void handleResponse(FollowerPartition partition, PartitionData data, FetchResponseAppends newAppends) {
        try {
            partition.handleResponse(data, newAppends);
        } catch (RuntimeException bug) {
            LOG.error(
                    "{}: unexpected failure while handling the leader's response; retrying",
                    partition.partition().id(),
                    bug);
            retryLater(partition, MANY_FAILURES);
        }
    }

    private void appendsReady(FetchResponseAppends ready) {
        synchronized (this) {
            if (ready.equals(appends)) {
                appends = null;
            }
        }
        fetchIfReady();
    }
}
