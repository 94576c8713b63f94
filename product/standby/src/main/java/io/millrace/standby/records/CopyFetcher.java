package io.millrace.standby.records;

import io.millrace.migration.records.ClusterLogs;
import io.millrace.replication.follower.FollowerFetchSession;
import io.millrace.replication.follower.ReplicaId;
import io.millrace.replication.follower.ReplicationConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Fetches many partitions from one broker of the primary, on a thread of its own. A response is appended while the next one is fetched. */
final class CopyFetcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CopyFetcher.class);
    private static final ReplicationConfig.FetchLimits LIMITS =
            new ReplicationConfig.FetchLimits(500, 1, 4 << 20, 4 << 20);

    private final ClusterLogs primary;
    private final Node leader;
    private final Consumer<CopiedPartition> giveBack;
    private final Queue<CopiedPartition> added = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private volatile boolean isClosed;

    // used by the thread
    private final FollowerFetchSession session = new FollowerFetchSession(LIMITS);
    private final Map<ReplicaId, CopiedPartition> partitions = new HashMap<>();
    private final Map<CopiedPartition, CompletableFuture<Errors>> appends = new HashMap<>();

    /** @param giveBack gets a partition that has to start again, perhaps at another leader */
    CopyFetcher(ClusterLogs primary, Node leader, Consumer<CopiedPartition> giveBack) {
        this.primary = primary;
        this.leader = leader;
        this.giveBack = giveBack;
        this.thread = Thread.ofPlatform()
                .daemon()
                .name("standby-fetcher-" + leader.id())
                .unstarted(this::run);
        thread.start();
    }

    /** Safe for any thread. */
    void add(CopiedPartition partition) {
        added.add(partition);
        LockSupport.unpark(thread);
    }

    private void run() {
        while (!isClosed) {
            for (CopiedPartition next = added.poll(); next != null; next = added.poll()) {
                partitions.put(next.source(), next);
                session.put(next.source(), next::position);
            }
            if (session.isEmpty()) {
                LockSupport.park();
                continue;
            }
            try {
                fetch();
            } catch (RuntimeException e) {
                LOG.atLevel(e instanceof KafkaException ? Level.DEBUG : Level.ERROR)
                        .setCause(e)
                        .log("Cannot fetch from {} of the primary", leader);
                awaitAppends();
                List.copyOf(partitions.values()).forEach(this::remove);
                session.restart();
            }
        }
    }

    private void fetch() {
        FetchResponseData response = primary.fetch(leader, session.nextRequest());
        awaitAppends();
        if (!session.handleResponse(response)) {
            throw Errors.forCode(response.errorCode()).exception();
        }
        for (FetchResponseData.FetchableTopicResponse topic : response.responses()) {
            for (FetchResponseData.PartitionData data : topic.partitions()) {
                CopiedPartition partition = partitions.get(new ReplicaId(topic.topicId(), data.partitionIndex()));
                if (partition != null) {
                    receive(partition, data);
                }
            }
        }
    }

    private void receive(CopiedPartition partition, FetchResponseData.PartitionData data) {
        Optional<CompletableFuture<Errors>> append = partition.receive(data, primary);
        if (append.isEmpty()) {
            remove(partition);
        } else {
            appends.put(partition, append.get());
            session.put(partition.source(), partition::position);
        }
    }

    private void awaitAppends() {
        appends.forEach((partition, append) -> {
            Errors error = append.join();
            if (error != Errors.NONE) {
                partition.appendFailed(error);
                remove(partition);
            }
        });
        appends.clear();
    }

    private void remove(CopiedPartition partition) {
        if (partitions.remove(partition.source(), partition)) {
            session.remove(partition.source());
            partition.retryLater();
            giveBack.accept(partition);
        }
    }

    void awaitEnd() {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
    }
}
