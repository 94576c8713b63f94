package io.millrace.standby.records;

import com.google.common.base.Suppliers;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.client.AdminResponses;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.standby.link.LinkSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives each copied partition that this broker leads to a fetcher for its leader in the primary. Has a thread. Safe for any thread. */
public final class LeaderCopies implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderCopies.class);
    private static final long ROUND_MS = 200;
    private static final long FAILURE_PAUSE_MS = 1_000;

    /** A fetch brings 4 MB for each round trip, which is too little between distant regions. */
    private static final int FETCHERS_PER_LEADER = 4;

    /** A fetcher holds about two responses. Beyond this number, each leader has only one. */
    private static final long FETCHERS_MAX = Runtime.getRuntime().maxMemory() / (64 << 20);

    private final StandbyLink link;
    private final Replicas replicas;
    private final MetadataLog metadata;
    private final Thread thread;
    private final AtomicBoolean havePartitionsChanged = new AtomicBoolean(true);
    private final Map<Partition, CopiedPartition> partitions = new ConcurrentHashMap<>();

    private final PrimaryCompaction compaction = new PrimaryCompaction();

    /** The partitions that no fetcher has. */
    private final Set<CopiedPartition> unassigned = ConcurrentHashMap.newKeySet();

    /** Used by the thread. */
    private final Map<Node, List<CopyFetcher>> fetchers = new HashMap<>();

    private volatile boolean isClosed;

    public LeaderCopies(StandbyLink link, Replicas replicas, MetadataLog metadata) {
        this.metadata = metadata;
        this.link = link;
        this.replicas = replicas;
        this.thread = Thread.ofPlatform().daemon().name("standby-copies").unstarted(this::run);
        thread.start();
    }

    public void partitionsChanged() {
        havePartitionsChanged.set(true);
    }

    public List<StandbyStatus.Topic> stoppedTopics() {
        return partitions.values().stream()
                .flatMap(copy -> copy.problem().stream()
                        .map(problem -> StandbyStatus.Topic.stopped(copy.name().topic(), problem)))
                .toList();
    }

    private void run() {
        while (!isClosed) {
            try (ClusterLogs primary = LinkSettings.connect(link.primary())) {
                follow(primary);
            } catch (KafkaException e) {
                LOG.debug("Cannot connect to the primary. The director reports that", e);
                pause(FAILURE_PAUSE_MS);
            }
        }
    }

    private void follow(ClusterLogs primary) {
        while (!isClosed) {
            try {
                if (havePartitionsChanged.getAndSet(false)) {
                    findPartitions();
                }
                assign(primary);
                pause(ROUND_MS);
            } catch (KafkaException e) {
                LOG.debug("Cannot find the leaders of the primary. The director reports that", e);
                pause(FAILURE_PAUSE_MS);
            }
        }
        partitions.values().forEach(CopiedPartition::end);
        allFetchers().forEach(CopyFetcher::close);
        allFetchers().forEach(CopyFetcher::awaitEnd); // they have borrowed connections
    }

    private static void pause(long ms) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ms));
    }

    private void findPartitions() {
        Set<Partition> led = replicas.partitions()
                .filter(partition -> partition.copyRole().mark().role() == CopyMark.Role.COPY
                        && partition.leader() == replicas.brokerId())
                .collect(Collectors.toSet());
        partitions.entrySet().removeIf(each -> {
            boolean hasEnded = !led.contains(each.getKey());
            if (hasEnded) {
                each.getValue().end();
                unassigned.remove(each.getValue());
            }
            return hasEnded;
        });
        for (Partition partition : led) {
            if (!partitions.containsKey(partition)) {
                var copy = new CopiedPartition(partition, metadata, link.primaryId(), compaction);
                partitions.put(partition, copy);
                unassigned.add(copy);
            }
        }
    }

    /** Topics are looked up by their ids, so nothing is fetched from another cluster or from a new topic of the same name. */
    private void assign(ClusterLogs primary) {
        unassigned.removeIf(CopiedPartition::hasEnded);
        List<CopiedPartition> ready =
                unassigned.stream().filter(CopiedPartition::isReady).toList();
        if (ready.isEmpty()) {
            return;
        }
        Map<Uuid, KafkaFuture<TopicDescription>> topics = primary.admin()
                .describeTopics(TopicCollection.ofTopicIds(
                        ready.stream().map(copy -> copy.source().topicId()).collect(Collectors.toSet())))
                .topicIdValues();
        Supplier<Boolean> hasHistory = Suppliers.memoize(() -> hasHistory(primary));
        for (CopiedPartition copy : ready) {
            Optional<Node> leader = leader(topics, copy);
            if (leader.isPresent() && copy.start() && hasHistory.get()) {
                unassigned.remove(copy);
                nextFetcher(primary, leader.get()).add(copy);
            } else {
                copy.retryLater();
            }
        }
    }

    /**
     * Whether the primary still has the state that this cluster has copied. Each restart of the primary ends its fetch sessions, so this is asked
     * before a record from older disks can arrive. The director notices such disks too, but only with its next round.
     */
    private boolean hasHistory(ClusterLogs primary) {
        ClusterImage image = metadata.image();
        var request = new DescribePrimaryCall.Request(false, image.clusterId().toString(), false);
        return !StandbyMarks.progress(image, link.primaryId())
                .isAheadOf(
                        primary.admin().call(DescribePrimaryCall.TYPE, request).count());
    }

    private Stream<CopyFetcher> allFetchers() {
        return fetchers.values().stream().flatMap(List::stream);
    }

    /** The fetchers of a leader take turns. */
    private CopyFetcher nextFetcher(ClusterLogs primary, Node leader) {
        List<CopyFetcher> own = fetchers.computeIfAbsent(leader, _ -> new ArrayList<>());
        boolean isAdded = own.isEmpty()
                || (own.size() < FETCHERS_PER_LEADER && allFetchers().count() < FETCHERS_MAX);
        own.addLast(isAdded ? new CopyFetcher(primary, leader, unassigned::add) : own.removeFirst());
        return own.getLast();
    }

    private static Optional<Node> leader(Map<Uuid, KafkaFuture<TopicDescription>> topics, CopiedPartition copy) {
        try {
            return AdminResponses.await(topics.get(copy.source().topicId())).partitions().stream()
                    .filter(info -> info.partition() == copy.source().partition())
                    .flatMap(info -> Stream.ofNullable(info.leader()))
                    .filter(node -> !node.isEmpty())
                    .findFirst();
        } catch (UnknownTopicIdException | UnknownTopicOrPartitionException deleted) {
            return Optional.empty();
        } catch (AuthorizationException e) {
            copy.stop("The primary refuses to describe it: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Does not wait. The thread is not interrupted, because that would close the files of logs. */
    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
    }
}
