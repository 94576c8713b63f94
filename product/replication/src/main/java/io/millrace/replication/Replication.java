package io.millrace.replication;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataCommand.AlterPartitions;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.RackSettings;
import io.millrace.metadata.SlowBrokers;
import io.millrace.metadata.TopicImage;
import io.millrace.remote.store.ObjectStore;
import io.millrace.replication.comparison.FollowerLog;
import io.millrace.replication.comparison.Verdict;
import io.millrace.replication.follower.FollowerReads;
import io.millrace.replication.follower.FullFollowers;
import io.millrace.replication.follower.LeaderEndpoints;
import io.millrace.replication.follower.ReplicaFetchers;
import io.millrace.replication.follower.ReplicaId;
import io.millrace.replication.follower.ReplicationConfig;
import io.millrace.replication.follower.ReplicationEnvironment;
import io.millrace.replication.partition.FollowerFetch;
import io.millrace.replication.partition.FollowerPosition;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionServices;
import io.millrace.replication.repair.DamageRepairs;
import io.millrace.replication.throttle.ReplicationThrottle;
import io.millrace.replication.tiered.LogRestarts;
import io.millrace.replication.tiered.RemoteCopies;
import io.millrace.replication.transport.BucketTransport;
import io.millrace.replication.transport.TransportLimits;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the partitions of this broker: fetches those that other brokers lead, and maintains the in-sync sets of
 * those that it leads.
 *
 * <p>Must receive image changes after {@link Replicas}, whose partitions then have their new role. {@link #changed}
 * runs on the metadata log's thread, everything else on any thread.
 */
public final class Replication implements MetadataLog.ImageListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replication.class);

    /** Result of {@link #preferredReplica}: the consumer stays with this replica. */
    public static final int THIS_REPLICA = -1;

    private static final long CHECK_INTERVAL_MS = 500;

    private final Replicas replicas;
    private final ReplicationEnvironment environment;
    private final ReplicationConfig config;
    private final long lagMaxNanos;
    private final IsrUpdates isrUpdates;
    private final ReplicaFetchers fetchers;
    private final FollowerReads followerReads;
    private final ReturnedBrokers returned;
    private final DamageRepairs repairs;
    private final LogRestarts restarts;
    private final LogComparisons comparisons;
    private final PartitionServices services = new Services();
    private final ReplicaWaits waits;
    private final ReplicationThrottle throttle = new ReplicationThrottle();
    /** The partitions for the next round of checks. Idle ones are not among them. */
    private final Queue<Partition> checked = new ConcurrentLinkedQueue<>();

    /** The time of each follower's last fetch, by broker id. The partitions do not see the fetches of an idle session. */
    private final Map<Integer, Long> lastFetchNanos = new ConcurrentHashMap<>();

    private final AtomicBoolean checksScheduled = new AtomicBoolean();

    /** The start of the last complete round of checks. */
    private volatile long lastRoundNanos;

    private volatile ClusterImage image = ClusterImage.EMPTY;
    private volatile Set<Integer> demoted = Set.of();
    private volatile Optional<RemoteCopies> remote = Optional.empty();
    private volatile Optional<BucketFetchers> bucket = Optional.empty();
    private volatile boolean closed;

    /** Such partitions have fetchers of their own, so that they delay no others. */
    private record BucketFetchers(BucketTransport transport, ReplicaFetchers fetchers) {}

    public Replication(Replicas replicas, ReplicationEnvironment environment, ReplicationConfig config) {
        this.replicas = replicas;
        this.environment = environment;
        this.config = config;
        this.lastRoundNanos = environment.nanoTime().getAsLong();
        this.lagMaxNanos = TimeUnit.MILLISECONDS.toNanos(config.lagTimeMaxMs());
        this.waits = new ReplicaWaits(replicas.brokerId(), () -> image, environment.nanoTime());
        this.isrUpdates =
                new IsrUpdates(environment, () -> new AlterPartitions(replicas.brokerId(), brokerEpoch(), List.of()));
        this.repairs = new DamageRepairs(replicas.brokerId(), this::partition, environment, () -> remote);
        this.comparisons = new LogComparisons(environment, isrUpdates, repairs.events(), config.comparisonTimeoutMs());
        this.restarts = new LogRestarts(() -> remote, environment.scheduler(), environment.nanoTime());
        this.followerReads = new FollowerReads(environment.leaders(), environment.nanoTime());
        this.returned = new ReturnedBrokers(replicas.brokerId());
        this.fetchers = newFetchers(followerReads, config);
    }

    private ReplicaFetchers newFetchers(LeaderEndpoints leaders, ReplicationConfig limits) {
        return new ReplicaFetchers(
                environment.with(leaders),
                limits,
                throttle,
                replicas.keeper(),
                () -> new ReplicaState().setReplicaId(replicas.brokerId()).setReplicaEpoch(brokerEpoch()));
    }

    private Stream<ReplicaFetchers> allFetchers() {
        return Stream.concat(Stream.of(fetchers), bucket.map(BucketFetchers::fetchers).stream());
    }

    /** Lets topics replicate through a bucket. To be called before the first image. The parameters are those of {@link BucketTransport}. */
    public void useBucket(ObjectStore store, Executor blocking, TransportLimits limits) {
        var transport = new BucketTransport(
                replicas.brokerId(),
                id -> Optional.ofNullable(replicas.topic(id.topicId())).map(topic -> topic.partition(id.partition())),
                environment.with(followerReads),
                store,
                blocking,
                limits);
        bucket = Optional.of(new BucketFetchers(
                transport,
                newFetchers(transport.leaders(), config.withPartitionMaxBytes(transport.partitionBytesMax()))));
    }

    /** Empty if this broker has no bucket. */
    public Optional<BucketTransport> transport() {
        return bucket.map(BucketFetchers::transport);
    }

    /**
     * Lets replicas of tiered topics restart and repair their logs from an object store. To be called before the first image.
     *
     * @param blocking runs the requests to the store, which can take long while it is away
     */
    public void useObjectStore(ObjectStore store, Executor blocking) {
        remote = Optional.of(new RemoteCopies(store, blocking, environment.metadata()::image));
    }

    /** This broker's epoch; -1 before its registration. */
    private long brokerEpoch() {
        BrokerRegistration self = image.brokers().get(replicas.brokerId());
        return self == null ? -1 : self.epoch();
    }

    private @Nullable Partition partition(Uuid topicId, int index) {
        TopicReplicas topic = replicas.topic(topicId);
        return topic == null ? null : topic.partition(index);
    }

    public DamageRepairs repairs() {
        return repairs;
    }

    public ReplicaWaits waits() {
        return waits;
    }

    public Replicas replicas() {
        return replicas;
    }

    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        returned.changed(before, after, environment.nanoTime().getAsLong());
        image = after;
        replicas.attach(services);
        Set<Integer> demotedBefore = demoted;
        demoted = SlowBrokers.brokers(after);
        throttle.changed(after, delta);
        for (String name : delta.topics()) {
            TopicImage previous = before.topics().get(name);
            TopicImage topic = after.topics().get(name);
            if (previous != null && (topic == null || !topic.id().equals(previous.id()))) {
                remove(previous);
            }
            if (topic != null) {
                update(topic, delta.partitions().get(name));
            }
        }
        transport().ifPresent(transport -> transport.changed(after, delta));
        for (ConfigResource resource : delta.configs()) {
            if (resource.type() == ConfigResource.Type.TOPIC
                    && RackSettings.usesBucket(before.configs(resource))
                            != RackSettings.usesBucket(after.configs(resource))) {
                after.topic(resource.name()).ifPresent(topic -> update(topic, null));
            }
        }
        if (!demotedBefore.containsAll(demoted)) {
            after.topics().values().forEach(topic -> {
                for (int index = 0; index < topic.partitions().size(); index++) {
                    dropDemoted(replicas.partition(topic.name(), index));
                }
            });
        }
    }

    private void remove(TopicImage topic) {
        for (int index = 0; index < topic.partitions().size(); index++) {
            update(new ReplicaId(topic.id(), index), null);
        }
    }

    /** @param changed indexes of the partitions that have changed; null for all */
    private void update(TopicImage topic, @Nullable Set<Integer> changed) {
        Collection<Integer> indexes = changed != null
                ? changed
                : IntStream.range(0, topic.partitions().size()).boxed().toList();
        for (int index : indexes) {
            update(new ReplicaId(topic.id(), index), replicas.partition(topic.name(), index));
        }
    }

    /** @param partition null if this broker does not host it */
    private void update(ReplicaId id, @Nullable Partition partition) {
        if (partition != null && partition.leader() != replicas.brokerId() && partition.leader() >= 0) {
            ReplicaFetchers chosen = bucket.filter(_ -> BucketTransport.carries(image, partition, replicas.brokerId()))
                    .map(BucketFetchers::fetchers)
                    .orElse(fetchers);
            allFetchers().filter(other -> !other.equals(chosen)).forEach(other -> other.unfollow(id));
            chosen.follow(id, partition, partition.leader(), partition.leaderEpoch());
        } else {
            allFetchers().forEach(each -> each.unfollow(id));
        }
        dropDemoted(partition);
    }

    /** Also in an idle partition, whose next append would otherwise wait for the demoted broker. */
    private void dropDemoted(@Nullable Partition partition) {
        if (partition != null && !demoted.isEmpty() && partition.leader() == replicas.brokerId()) {
            checkInSync(partition, environment.nanoTime().getAsLong());
        }
    }

    // ---- as leader

    /**
     * Takes in the summary of a follower's log, before its fetch is served.
     *
     * @return false if the fetch must be rejected: the follower may have committed records that this leader lacks
     */
    public boolean compare(Partition partition, int leaderEpoch, FollowerLog follower) {
        boolean mayFetch = partition.followerReported(leaderEpoch, follower, image);
        comparisons.check(partition);
        return mayFetch;
    }

    /**
     * Takes in the position of a follower whose log matches the leader's up to there.
     *
     * @param brokerEpoch the follower's; -1 if the request has none
     * @return NONE if the position was accepted
     */
    public Errors fetched(Partition partition, int brokerId, long brokerEpoch, FollowerPosition position) {
        long nowNanos = environment.nanoTime().getAsLong();
        BrokerRegistration broker = image.brokers().get(brokerId);
        boolean mayJoin =
                broker != null && broker.active() && broker.epoch() == brokerEpoch && !demoted.contains(brokerId);
        Errors error = partition.fetched(new FollowerFetch(brokerId, brokerEpoch, position, mayJoin), nowNanos);
        if (error == Errors.NONE) {
            waits.durable(partition, brokerId, position.acknowledged());
        }
        PartitionImage current = partition.leaderAndEpoch().image();
        // Otherwise only elapsed time can change the in-sync set.
        boolean mayGrow = current.inSync().size() < current.replicas().size()
                || current.recovery().recovering();
        if (error == Errors.NONE && mayGrow) {
            checkInSync(partition, nowNanos);
        }
        return error;
    }

    /** Whether a follower is outside the in-sync set, and would be added. A demoted one is added only where it is needed. */
    public boolean mayJoin(Partition partition, int brokerId) {
        return !partition.leaderAndEpoch().image().inSync().contains(brokerId)
                && !(demoted.contains(brokerId) && partition.hasEnoughInSyncForDemotion());
    }

    private void checkInSync(Partition partition, long nowNanos) {
        partition.checkInSync(
                nowNanos,
                lastRoundNanos,
                id -> FullFollowers.lagMaxNanos(image, id, lagMaxNanos),
                image.brokers(),
                demoted);
    }

    private void scheduleCheck() {
        if (!environment.schedule(CHECK_INTERVAL_MS, this::checkLedPartitions)) {
            LOG.debug("The broker is shutting down: followers are no longer checked for lag");
        }
    }

    /** Finds what no request reports: followers that have fallen behind, and appends that have timed out. */
    private void checkLedPartitions() {
        if (closed) {
            return;
        }
        long nowNanos = environment.nanoTime().getAsLong();
        for (int left = checked.size(); left > 0; left--) {
            Partition partition = checked.remove();
            partition.expireAppends(nowNanos);
            checkInSync(partition, nowNanos);
            if (partition.continuesChecks()) {
                checked.add(partition);
            }
        }
        lastRoundNanos = nowNanos;
        scheduleCheck();
    }

    // ---- quotas and fetchers

    /**
     * Sets the replication quotas, in bytes per second.
     *
     * @param leaderRate leader.replication.throttled.rate
     * @param followerRate follower.replication.throttled.rate
     * @param addedRate added.replica.max.bytes.per.second
     * @param automaticRate auto.move.max.bytes.per.second
     */
    public void throttle(long leaderRate, long followerRate, long addedRate, long automaticRate) {
        throttle.limit(leaderRate, followerRate, addedRate, automaticRate);
    }

    /** @param fetchersPerLeader num.replica.fetchers */
    public void resizeFetchers(int fetchersPerLeader) {
        allFetchers().forEach(each -> each.resize(fetchersPerLeader));
    }

    /** Whether a follower gets no records of a partition for now, because the leader's quota is exceeded. */
    public boolean isThrottled(Partition partition, int brokerId) {
        return throttle.isThrottledAtLeader(partition, brokerId)
                && throttle.sent().waitNanos(environment.nanoTime().getAsLong()) > 0;
    }

    /** Counts the bytes sent to a follower towards the leader's quota. */
    public void sent(Partition partition, int brokerId, int bytes) {
        if (bytes > 0 && throttle.isThrottledAtLeader(partition, brokerId)) {
            throttle.sent().take(bytes, environment.nanoTime().getAsLong());
        }
    }

    // ---- reads from followers

    /**
     * Selects the replica that a consumer should read from (KIP-392): an in-sync one in its own rack, if this one is in
     * another.
     *
     * @param rack the consumer's; empty if the request has none
     * @param fetchOffset the offset from which the replica must have the records
     * @param findsBrokers whether the consumer refreshes its metadata when it is sent to a broker that it does not know
     * @return a broker id or {@link #THIS_REPLICA}
     */
    public int preferredReplica(Partition partition, String rack, long fetchOffset, boolean findsBrokers) {
        if (partition.leader() != replicas.brokerId()) {
            followerReads.read();
        }
        if (rack.isEmpty() || !readsInRack() || isInRack(rack, replicas.brokerId())) {
            return THIS_REPLICA;
        }
        return partition.followersWith(fetchOffset).stream()
                .filter(follower -> isInRack(rack, follower) && hasFetchedRecently(follower))
                .filter(follower -> findsBrokers
                        || returned.isKnownToConsumers(
                                follower, partition.id(), environment.nanoTime().getAsLong()))
                .findFirst()
                .orElse(THIS_REPLICA);
    }

    /**
     * Selects the replica for a consumer that this one does not serve: the leader. An error would not do for a consumer that was sent
     * here, because KafkaJS stays with its preferred replica until a response names another.
     *
     * @param rack the consumer's; empty if the request has none
     * @return a broker id, or {@link #THIS_REPLICA} if the consumer gets an error
     */
    public int replacingReplica(Partition partition, String rack) {
        int leader = partition.leader();
        return rack.isEmpty() || !readsInRack() || leader < 0 || leader == replicas.brokerId() ? THIS_REPLICA : leader;
    }

    /** Ends the wait for leaders that do not answer. It is for a broker that is cut off, and so would not learn of new leaders. */
    public void giveUpSilentLeaders() {
        allFetchers().forEach(ReplicaFetchers::giveUpSilentLeaders);
    }

    /** Notes a fetch request of a follower, whichever partitions it names. */
    public void heardFrom(int brokerId) {
        if (image.brokers().containsKey(brokerId)) {
            lastFetchNanos.put(brokerId, environment.nanoTime().getAsLong());
        }
    }

    /** A follower that is cut off stays in the in-sync set of an idle partition. */
    private boolean hasFetchedRecently(int brokerId) {
        Long lastNanos = lastFetchNanos.get(brokerId);
        return lastNanos != null
                && environment.nanoTime().getAsLong() - lastNanos
                        <= TimeUnit.MILLISECONDS.toNanos(config.followerSilenceMaxMs());
    }

    private boolean readsInRack() {
        return switch (config.selector()) {
            case DEFAULT -> RackSettings.readsInRackByDefault(image);
            case LEADER -> false;
            case RACK -> true;
        };
    }

    private boolean isInRack(String rack, int brokerId) {
        BrokerRegistration broker = image.brokers().get(brokerId);
        return broker != null && broker.active() && rack.equals(broker.rack());
    }

    /**
     * Reports this follower's log start offset to the leader at once. To be called when a consumer was sent here for
     * records that this replica has already deleted: without new records, the leader would not learn of it, and would
     * send more consumers.
     */
    public void reportLogStart(Partition partition) {
        var id = new ReplicaId(partition.id().topicId(), partition.id().partition());
        allFetchers().forEach(each -> each.reportPosition(id));
    }

    /** Stops fetching and checking. */
    @Override
    public void close() {
        closed = true;
        allFetchers().forEach(ReplicaFetchers::close);
        repairs.close();
        restarts.close();
        comparisons.close();
    }

    private final class Services implements PartitionServices {
        @Override
        public void proposeInSync(Partition partition, InSyncChange change) {
            LOG.debug(
                    "{}: requesting the in-sync set {}",
                    partition.id(),
                    change.inSync().stream().map(InSyncReplica::brokerId).toList());
            isrUpdates.send(partition, change);
        }

        @Override
        public void startChecks(Partition partition) {
            checked.add(partition);
            if (!checksScheduled.get() && checksScheduled.compareAndSet(false, true)) {
                scheduleCheck();
            }
        }

        @Override
        public void writing(int bytes) {
            waits.writing(bytes);
        }

        @Override
        public void appended(Partition partition, long endOffset) {
            waits.appended(partition, endOffset);
        }

        @Override
        public void durable(Partition partition, long endOffset) {
            waits.durable(partition, replicas.brokerId(), endOffset);
        }

        @Override
        public void foundFullDirectory() {
            replicas.foundFullDirectory();
        }

        @Override
        public void startComparison(Partition partition) {
            comparisons.start(partition);
        }

        @Override
        public void applyVerdict(Partition partition, Verdict verdict, PartitionImage state) {
            comparisons.apply(partition, verdict, state);
        }

        @Override
        public CompletableFuture<Void> restartBehindRemote(Partition partition, int leaderEpoch) {
            return restarts.restart(partition, leaderEpoch);
        }

        @Override
        public void catchUpWithRemote(Partition partition) {
            restarts.catchUp(partition);
        }

        @Override
        public boolean hasObjectStore() {
            return remote.isPresent();
        }
    }
}
