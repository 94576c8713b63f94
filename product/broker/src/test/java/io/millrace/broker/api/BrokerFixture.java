package io.millrace.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.produce.ProduceHandler;
import io.millrace.broker.api.produce.StorageLimit;
import io.millrace.broker.verification.TransactionVerifier;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.RaiseFeatureLevel;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.Replicas;
import io.millrace.replication.Replication;
import io.millrace.replication.follower.ReplicationConfig;
import io.millrace.replication.follower.ReplicationEnvironment;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionAppend;
import io.millrace.replication.partition.SchemaRules;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.replication.validation.SchemaValidator;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogConfig.Cleanup;
import io.millrace.storage.LogConfig.Compaction;
import io.millrace.storage.LogSlice;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.Tiering;
import io.millrace.storage.store.LogDirectories;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a broker that record handlers need: logs in a directory, replicas that follow the cluster image, and an
 * event loop. The test plays the transaction coordinators.
 */
public final class BrokerFixture implements AutoCloseable {
    public final TestCluster cluster;
    public final Replicas replicas;
    public final Replication replication;
    public final FakeTransactionCoordinators coordinators = new FakeTransactionCoordinators();

    public final TransactionVerifier verifier;
    public final ScheduledExecutorService eventLoop = Executors.newSingleThreadScheduledExecutor();
    public final ExecutorService blocking = new BlockingPool("request", BlockingPool.MANY_TASKS);
    final List<CountingRequestContext> contexts = new ArrayList<>();
    public final LogStore logs;

    public BrokerFixture(Path directory) throws IOException {
        cluster = TestCluster.start(directory.resolve("meta"));
        logs = LogDirectories.open(LogStoreConfig.of(directory.resolve("data")), PreviousLogDirs.NONE);
        replicas = new Replicas(0, logs, (image, topic) -> {
            Map<String, String> configs = image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
            return settings(configs);
        });
        cluster.metadata.subscribe(replicas);
        ReplicationEnvironment environment = new ReplicationEnvironment(
                (leader, request) -> CompletableFuture.failedFuture(new IOException("There are no other brokers")),
                eventLoop,
                System::nanoTime,
                cluster.metadata);
        replication = new Replication(replicas, environment, ReplicationConfig.DEFAULTS);
        cluster.metadata.subscribe(replication);
        verifier = new TransactionVerifier(coordinators, cluster.metadata::image);
    }

    /** Supports the few configurations that these tests use. */
    private static TopicSettings settings(Map<String, String> configs) {
        LogConfig base = LogConfig.DEFAULTS;
        LogConfig log = new LogConfig(
                LogConfig.Durability.MEMORY,
                cleanup(configs.getOrDefault("cleanup.policy", "delete")),
                Integer.parseInt(configs.getOrDefault("segment.bytes", Integer.toString(base.segmentBytes()))),
                base.segmentMs(),
                base.segmentJitterMs(),
                base.segmentIndexBytes(),
                base.indexIntervalBytes(),
                base.retentionMs(),
                base.retentionBytes(),
                base.fileDeleteDelayMs(),
                base.maxMessageBytes(),
                TimestampType.forName(configs.getOrDefault("message.timestamp.type", "CreateTime")),
                configs.containsKey("remote.storage.enable") ? Tiering.withLocalRetention(-1, -1) : Tiering.OFF);
        String compression = configs.getOrDefault("compression.type", "producer");
        CompressionType type = compression.equals("producer") ? null : CompressionType.forName(compression);
        int level = type == CompressionType.GZIP ? type.defaultLevel() : 0;
        return new TopicSettings(
                log,
                1,
                Long.MAX_VALUE,
                3_600_000,
                type,
                level,
                TopicSettings.ANY_DECOMPRESSED_BYTES,
                new SchemaRules(rule("key", configs), rule("value", configs)),
                false);
    }

    /** Reads the short keys {@code PART.depth} and {@code PART.strategy}, whose values are names of constants. */
    private static SchemaRules.Rule rule(String part, Map<String, String> configs) {
        return new SchemaRules.Rule(
                SchemaRules.Depth.valueOf(configs.getOrDefault(part + ".depth", "NONE")),
                TopicConfigs.Validation.Strategy.valueOf(configs.getOrDefault(part + ".strategy", "TOPIC")));
    }

    private static Cleanup cleanup(String policy) {
        return new Cleanup(policy.contains("delete"), policy.contains("compact"), Compaction.DEFAULTS);
    }

    public Uuid create(String topic, int partitions) {
        return cluster.create(topic, partitions);
    }

    /** Creates a partition that this broker has taken over with one record. Its in-sync follower, broker 1, has not fetched. */
    public void createBehindEarlierLeader(String topic) {
        cluster.apply(new RaiseFeatureLevel(FeatureLevel.LATEST));
        cluster.register(1, false, TestCluster.LISTENER);
        cluster.register(2, false, TestCluster.LISTENER);
        cluster.create(topic, List.of(List.of(2, 0, 1)), Map.of());
        appendAsFollower(topic, batch("a"));
        cluster.changeState(2, BrokerState.FENCED);
    }

    /** Stores the first batch of partition 0, which another broker leads. */
    public void appendAsFollower(String topic, ByteBuffer fetched) {
        RecordBatchFormat.assign(fetched, 0, 0, 0);
        var durable = new CompletableFuture<Errors>();
        partition(topic, 0)
                .append(new PartitionAppend(fetched, LogAppend.Origin.REPLICATION, PartitionAppend.ACKS_LEADER, 0) {
                    @Override
                    protected void bufferFree() {}

                    @Override
                    protected void completed(
                            Errors error, @Nullable String message, long baseOffset, long appendTimeMs) {
                        durable.complete(error);
                    }
                });
        assertThat(durable).succeedsWithin(1, TimeUnit.MINUTES).isEqualTo(Errors.NONE);
    }

    public void configure(String topic, Map<String, String> configs) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        cluster.apply(new ChangeConfigs(List.of(new ConfigChange(resource, configs, List.of()))));
    }

    /** Deletes a log under its partition, as a deletion of the topic does while a task still holds the log. */
    public void delete(PartitionLog log) {
        logs.delete(log.partition()).join();
    }

    public Partition partition(String topic, int index) {
        return Objects.requireNonNull(replicas.partition(topic, index));
    }

    public ApiHandler<ProduceRequestData> produceHandler() {
        return produceHandler(SchemaValidator.ABSENT);
    }

    public ApiHandler<ProduceRequestData> produceHandler(SchemaValidator schemas) {
        return new ConvertedProduces(
                new ProduceHandler(replicas, cluster.metadata::image, verifier, schemas, StorageLimit.NONE));
    }

    /** Handles a request on the event loop. */
    public <Q extends ApiMessage> CompletableFuture<@Nullable ApiMessage> sendAsync(
            ApiHandler<Q> handler, int version, Q request) {
        return sendAsync(handler, new CountingRequestContext(this, (short) version, "test"), request);
    }

    public <Q extends ApiMessage> CompletableFuture<@Nullable ApiMessage> sendAsync(
            ApiHandler<Q> handler, CountingRequestContext context, Q request) {
        contexts.add(context);
        CompletableFuture<@Nullable ApiMessage> future = new CompletableFuture<>();
        eventLoop.execute(() -> {
            try {
                var _ = RequestDispatcher.process(handler, context, request).whenComplete((response, failure) -> {
                    if (failure == null) {
                        future.complete(response);
                    } else {
                        future.completeExceptionally(failure);
                    }
                });
            } catch (RuntimeException failure) {
                future.completeExceptionally(failure);
            } finally {
                context.releaseBody();
            }
        });
        return future;
    }

    public <Q extends ApiMessage, R extends ApiMessage> R send(
            ApiHandler<Q> handler, int version, Q request, Class<R> response) throws Exception {
        return Objects.requireNonNull(
                response.cast(sendAsync(handler, version, request).get(60, TimeUnit.SECONDS)));
    }

    /** Produces one batch with acks=all. */
    public PartitionProduceResponse produce(String topic, int partition, ByteBuffer batch) throws Exception {
        return partitionResponse(
                send(produceHandler(), 12, produceRequest(topic, partition, batch), ProduceResponseData.class));
    }

    public PartitionProduceResponse produce(String topic, int partition, String... values) throws Exception {
        return produce(topic, partition, batch(values));
    }

    public static PartitionProduceResponse partitionResponse(ProduceResponseData response) {
        return response.responses().iterator().next().partitionResponses().getFirst();
    }

    public static ProduceRequestData produceRequest(String topic, int partition, @Nullable ByteBuffer batch) {
        return produceRequest(new TopicProduceData().setName(topic), partition, batch);
    }

    public static ProduceRequestData produceRequest(TopicProduceData topic, int partition, @Nullable ByteBuffer batch) {
        PartitionProduceData data = new PartitionProduceData().setIndex(partition);
        topic.partitionData().add(batch == null ? data : data.setRecords(MemoryRecords.readableRecords(batch)));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData().add(topic);
        return request;
    }

    public static ByteBuffer batch(String... values) {
        return batch(Compression.NONE, System.currentTimeMillis(), values);
    }

    public static ByteBuffer batch(Compression compression, long timestampMs, String... values) {
        SimpleRecord[] records = new SimpleRecord[values.length];
        for (int i = 0; i < values.length; i++) {
            records[i] = new SimpleRecord(timestampMs, values[i].getBytes(StandardCharsets.UTF_8));
        }
        return copy(MemoryRecords.withRecords(compression, records).buffer());
    }

    public static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
    }

    /** Returns the values of fetched records, and releases them. */
    public static List<String> values(@Nullable BaseRecords records) throws IOException {
        LogSlice slice = (LogSlice) Objects.requireNonNull(records);
        ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
        if (!slice.isEmpty()) {
            slice.copyTo(bytes, 0);
        }
        slice.release();
        List<String> values = new ArrayList<>();
        for (Record entry : MemoryRecords.readableRecords(bytes.flip()).records()) {
            values.add(StandardCharsets.UTF_8
                    .decode(Objects.requireNonNull(entry.value()))
                    .toString());
        }
        return values;
    }

    @Override
    public void close() {
        // The event loop runs tasks in order, so all buffers have been released after this one.
        CompletableFuture.runAsync(() -> {}, eventLoop).join();
        for (CountingRequestContext context : contexts) {
            if (context.references() != 0) {
                throw new IllegalStateException(
                        "The buffer of a request was not released: " + context.references() + " references");
            }
        }
        eventLoop.shutdownNow();
        blocking.shutdownNow();
        logs.close();
        cluster.close();
    }
}
