package io.millrace.broker.api.tiered;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.CountingRequestContext;
import io.millrace.broker.api.fetch.FetchHandler;
import io.millrace.broker.api.fetch.FetchSessions;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.quorum.local.LocalMetadataLog;
import io.millrace.remote.log.ManifestPages;
import io.millrace.remote.log.ObjectNames;
import io.millrace.remote.log.RemoteLogWriter;
import io.millrace.remote.log.RemoteSegment;
import io.millrace.remote.store.FaultyObjectStore;
import io.millrace.remote.store.MemoryObjectStore;
import io.millrace.replication.Replicas;
import io.millrace.replication.Replication;
import io.millrace.replication.follower.FetchedRecords;
import io.millrace.replication.follower.LeaderEndpoints;
import io.millrace.replication.follower.ReplicationConfig;
import io.millrace.replication.follower.ReplicationEnvironment;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogSlice;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.SealedRange;
import io.millrace.storage.Tiering;
import io.millrace.storage.store.LogDirectories;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Three brokers in one process with real logs and fetch handlers, and one tiered partition. The test uploads and elects. */
final class TieredCluster implements AutoCloseable {
    private static final Uuid TOPIC_ID = new Uuid(7, 7);
    private static final String TOPIC = "t";

    /** Two batches with a short record. */
    private static final int SEGMENT_BYTES = 160;

    private final FaultyObjectStore store;
    private final Path directory;
    private final BrokerFixture threads;
    private final MetadataLog metadata;
    private final TopicSettings settings;
    private final List<Broker> brokers = new ArrayList<>();
    private final Set<Integer> isolated = ConcurrentHashMap.newKeySet();

    private record Broker(LogStore logs, Replication replication, FetchHandler fetches) {}

    /** @param evicts whether uploaded segments leave the disks */
    TieredCluster(Path directory, FaultyObjectStore store, List<Integer> replicas, boolean evicts) throws IOException {
        this.directory = directory;
        this.store = store;
        threads = new BrokerFixture(directory.resolve("fixture"));
        metadata = LocalMetadataLog.open(directory.resolve("meta"));
        LogConfig base = LogConfig.DEFAULTS;
        LogConfig log = new LogConfig(
                LogConfig.Durability.MEMORY,
                base.cleanup(),
                SEGMENT_BYTES,
                Long.MAX_VALUE,
                0,
                base.segmentIndexBytes(),
                base.indexIntervalBytes(),
                -1,
                -1,
                0,
                base.maxMessageBytes(),
                base.timestampType(),
                Tiering.withLocalRetention(-1, evicts ? 1 : -1));
        settings = new TopicSettings(log, 1, Long.MAX_VALUE, 0, null, 0, TopicSettings.ANY_DECOMPRESSED_BYTES);
        apply(new MetadataCommand.CreateCluster(Uuid.randomUuid(), FeatureLevel.LATEST));
        for (int id = 0; id < 3; id++) {
            apply(new MetadataCommand.RegisterBroker(
                    new BrokerRegistration(id, Uuid.randomUuid(), 0, List.of(), null, false)));
            brokers.add(start(id));
        }
        apply(new MetadataCommand.CreateTopic(
                TOPIC,
                TOPIC_ID,
                List.of(replicas),
                Map.of("remote.storage.enable", "true", "unclean.leader.election.enable", "true")));
    }

    static FaultyObjectStore emptyStore() {
        return new FaultyObjectStore(new MemoryObjectStore(() -> 0), 1);
    }

    private Broker start(int id) throws IOException {
        LogStore logs = LogDirectories.open(LogStoreConfig.of(directory.resolve("data-" + id)), PreviousLogDirs.NONE);
        Replicas replicas = new Replicas(id, logs, (_, _) -> settings);
        var environment = new ReplicationEnvironment(
                (leader, request) -> fetch(id, leader, request), threads.eventLoop, System::nanoTime, metadata);
        Replication replication = new Replication(replicas, environment, ReplicationConfig.DEFAULTS);
        replication.useObjectStore(store, threads.blocking);
        metadata.subscribe(replicas);
        metadata.subscribe(replication);
        replication.repairs().start(logs);
        return new Broker(
                logs,
                replication,
                new FetchHandler(
                        replication,
                        new FetchSessions(0, StateBudget.unlimited(StateKind.FETCH_SESSIONS)),
                        metadata::image,
                        1 << 20));
    }

    private CompletableFuture<FetchedRecords> fetch(int follower, int leader, FetchRequestData request) {
        var context = new CountingRequestContext(threads, LeaderEndpoints.FETCH_VERSION, "follower");
        return CompletableFuture.runAsync(() -> requireConnected(follower, leader), threads.eventLoop)
                .thenComposeAsync(_ -> brokers.get(leader).fetches().handle(context, request), threads.eventLoop)
                .thenApply(response -> {
                    response.responses().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .forEach(data -> {
                                if (data.records() instanceof LogSlice slice) {
                                    data.setRecords(MemoryRecords.readableRecords(bytes(slice)));
                                }
                            });
                    requireConnected(follower, leader);
                    return new Fetched(response);
                });
    }

    private void requireConnected(int follower, int leader) {
        if (isolated.contains(follower) || isolated.contains(leader)) {
            throw new UncheckedIOException(new IOException("broker " + follower + " cannot reach broker " + leader));
        }
    }

    private record Fetched(FetchResponseData response) implements FetchedRecords {
        @Override
        public void release() {
            // The records are on the heap.
        }
    }

    static ByteBuffer bytes(LogSlice slice) {
        ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
        try {
            slice.copyTo(bytes, 0);
            return bytes.flip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            slice.release();
        }
    }

    void apply(MetadataCommand command) {
        assertThat(metadata.submit(command).join().result()).isNotInstanceOf(CommandResult.Refused.class);
    }

    void inherit(RemoteLog log) {
        apply(new MetadataCommand.InheritRemoteLogs(List.of(new MetadataCommand.InheritedLog(TOPIC_ID, 0, log))));
    }

    /** Fences a broker and cuts its connections. */
    void isolate(int id) {
        isolated.add(id);
        changeState(id, BrokerState.FENCED);
    }

    void reconnect(int id) {
        isolated.remove(id);
        changeState(id, BrokerState.UNFENCED);
    }

    private void changeState(int id, BrokerState state) {
        long epoch = Objects.requireNonNull(metadata.image().brokers().get(id)).epoch();
        apply(new MetadataCommand.ChangeBrokerState(id, epoch, state));
    }

    PartitionImage image() {
        return metadata.image().topic(TOPIC_ID).orElseThrow().partitions().getFirst();
    }

    RemoteLog pointer() {
        return metadata.image().remote().log(TOPIC_ID, 0).orElse(RemoteLog.NONE);
    }

    Partition partition(int broker) {
        return Objects.requireNonNull(
                brokers.get(broker).replication().replicas().partition(TOPIC, 0));
    }

    PartitionLog log(int broker) {
        return partition(broker).anyLog().join();
    }

    LogStore logs(int broker) {
        return brokers.get(broker).logs();
    }

    /** Uploads the leader's sealed segments up to an offset, and commits the pointer. */
    void uploadTo(long endOffset) throws IOException {
        ClusterImage image = metadata.image();
        long version = image.remote().topic(TOPIC_ID).orElseThrow().versionOf(0);
        RemoteLogWriter writer = new RemoteLogWriter(store, new ObjectNames("topics/", version, image.version()));
        List<RemoteSegment> segments = new ArrayList<>();
        for (long next = pointer().endOffset();
                next < endOffset;
                next = segments.getLast().endOffset()) {
            SealedRange range =
                    log(image().leader()).sealedRange(next, endOffset).orElseThrow();
            byte[] batches = bytes(range.batches()).array();
            segments.add(writer.write(
                    new RemoteLogWriter.NewSegment(
                            next,
                            range.endOffset(),
                            batches.length,
                            () -> new ByteArrayInputStream(batches),
                            range.aborted(),
                            range.snapshot()),
                    0));
        }
        RemoteLog next = writer.append(pointer(), segments, ManifestPages.of(store));
        apply(new MetadataCommand.CommitRemoteLogs(
                image().leader(),
                List.of(new MetadataCommand.RemoteLogChange(TOPIC_ID, 0, image().leaderEpoch(), version, next))));
        assertThat(pointer().endOffset()).isEqualTo(endOffset);
    }

    @Override
    public void close() {
        brokers.forEach(broker -> broker.replication().close());
        brokers.forEach(broker -> broker.logs().close());
        metadata.close();
        threads.close();
    }
}
