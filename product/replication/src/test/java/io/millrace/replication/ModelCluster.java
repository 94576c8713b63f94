package io.millrace.replication;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.follower.FetchedRecords;
import io.millrace.replication.follower.ReplicationConfig;
import io.millrace.replication.follower.ReplicationConfig.FetchLimits;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionAppend;
import io.millrace.replication.validation.TestBatches;
import io.millrace.storage.LogAppend.Origin;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Cluster of three brokers that replicate one partition, in one thread and reproducible by its seed. Messages are
 * delayed or lost; brokers crash and lose the records that were not flushed. Checks after each step that committed
 * records never change on any broker.
 */
final class ModelCluster {
    static final String TOPIC = "t";
    static final Uuid TOPIC_ID = new Uuid(7, 7);
    static final ReplicationConfig CONFIG = new ReplicationConfig(
            300, 1, new FetchLimits(50, 1, 1 << 20, 1 << 20), 100, ReplicationConfig.Selector.DEFAULT, 300, 9_000);

    final VirtualTime time = new VirtualTime();
    final Random random;
    final ModelMetadata metadata;
    private final List<ModelBroker> brokers = new ArrayList<>();
    /** Committed values by offset. */
    private final List<Long> committed = new ArrayList<>();

    /** Offsets by value, of acknowledged records that no broker has shown as committed yet. */
    private final Map<Long, Long> acknowledged = new HashMap<>();

    private long nextValue = 1;
    final int flushMsMax;
    private boolean lossy = true;

    ModelCluster(long seed) {
        random = new Random(seed);
        metadata = new ModelMetadata(time, random);
        int minInSync = 1 + random.nextInt(2);
        flushMsMax = 1 + random.nextInt(40);
        metadata.apply(new CreateCluster(Uuid.randomUuid(), FeatureLevel.LATEST));
        for (int id = 1; id <= 3; id++) {
            brokers.add(new ModelBroker(id, this, minInSync));
            register(id);
        }

        metadata.apply(new CreateTopic(
                TOPIC,
                TOPIC_ID,
                List.of(List.of(1, 2, 3)),
                Map.of("min.insync.replicas", Integer.toString(minInSync))));
        brokers.forEach(ModelBroker::start);
    }

    private void register(int id) {
        metadata.apply(new RegisterBroker(new BrokerRegistration(id, Uuid.randomUuid(), 0, List.of(), null, true)));
        changeState(id, BrokerState.UNFENCED);
    }

    private BrokerRegistration broker(int id) {
        return Objects.requireNonNull(metadata.image().brokers().get(id));
    }

    private void changeState(int id, BrokerState state) {
        long epoch = broker(id).epoch();
        metadata.apply(new ChangeBrokerState(id, epoch, state));
    }

    // ---- network

    CompletableFuture<FetchedRecords> fetch(ModelBroker from, int leader, FetchRequestData request) {
        CompletableFuture<FetchedRecords> result = new CompletableFuture<>();
        ModelBroker to = brokers.get(leader - 1);
        deliver(result, () -> {
            var _ = to.fetch(request).whenComplete((response, failure) -> {
                if (failure == null) {
                    deliver(result, () -> result.complete(new Response(response)));
                } else {
                    result.completeExceptionally(failure);
                }
            });
        });
        return result;
    }

    private void deliver(CompletableFuture<FetchedRecords> result, Runnable message) {
        boolean lost = lossy && random.nextInt(50) == 0;
        var _ = time.schedule(
                () -> {
                    if (lost) {
                        result.completeExceptionally(new IOException("lost"));
                    } else {
                        message.run();
                    }
                },
                lossy && random.nextInt(100) == 0 ? random.nextInt(500) : random.nextInt(3),
                TimeUnit.MILLISECONDS);
    }

    private record Response(FetchResponseData response) implements FetchedRecords {
        @Override
        public void release() {
            // no buffer
        }
    }

    // ---- events

    /**
     * Produces a record to a random broker, sometimes causes a failure, and advances the time by a few milliseconds.
     */
    void step() {
        ModelBroker any = brokers.get(random.nextInt(3));
        if (random.nextInt(80) == 0) {
            fail(any);
        }
        produce(any);
        time.run(random.nextInt(5));
        check();
    }

    private void fail(ModelBroker any) {
        int kind = random.nextInt(4);
        if (kind == 0) {
            brokers.forEach(this::crash); // power failure
        } else if (kind == 1 && any.isAlive()) {
            changeState(any.id, BrokerState.FENCED); // it still runs, like after a network partition
            var _ = time.schedule(() -> unfence(any), random.nextInt(500), TimeUnit.MILLISECONDS);
        } else {
            crash(any);
            if (kind == 2) {
                ModelBroker next = brokers.get(random.nextInt(3));
                var _ = time.schedule(() -> crash(next), random.nextInt(150), TimeUnit.MILLISECONDS);
            }
        }
    }

    private void crash(ModelBroker broker) {
        if (!broker.isAlive()) {
            return;
        }
        broker.crash();
        var _ = time.schedule(
                () -> {
                    if (!broker.isAlive()) {
                        changeState(broker.id, BrokerState.FENCED);
                    }
                },
                random.nextInt(50),
                TimeUnit.MILLISECONDS);
        var _ = time.schedule(
                () -> {
                    register(broker.id);
                    broker.start();
                },
                50 + random.nextInt(1000),
                TimeUnit.MILLISECONDS);
    }

    private void unfence(ModelBroker broker) {
        if (broker.isAlive() && broker(broker.id).fenced()) {
            changeState(broker.id, BrokerState.UNFENCED);
        }
    }

    private void produce(ModelBroker to) {
        Partition partition = to.partition();
        if (partition == null) {
            return;
        }
        long value = nextValue++;
        partition.append(new PartitionAppend(TestBatches.batch(1, value), Origin.CLIENT, PartitionAppend.ACKS_ALL) {
            @Override
            protected void bufferFree() {
                // no buffer
            }

            @Override
            protected void completed(Errors error, @Nullable String message, long baseOffset, long appendTimeMs) {
                if (error == Errors.NONE) {
                    acknowledged.put(value, baseOffset);
                }
            }
        });
    }

    // ---- checks

    private void check() {
        for (ModelBroker broker : brokers) {
            if (broker.isAlive() && broker.partition() != null) {
                checkCommitted(broker, broker.highWatermark());
            }
        }
        acknowledged.entrySet().removeIf(entry -> {
            long offset = entry.getValue();
            boolean known = offset < committed.size();
            if (known && !committed.get((int) offset).equals(entry.getKey())) {
                throw new AssertionError("record " + entry.getKey() + " was acknowledged at offset " + offset
                        + ", but record " + committed.get((int) offset) + " is committed there");
            }
            return known;
        });
    }

    private void checkCommitted(ModelBroker broker, long upTo) {
        List<ByteBuffer> log = broker.log.batches();
        if (log.size() < upTo) {
            throw new AssertionError(
                    "broker " + broker.id + "'s high watermark " + upTo + " is beyond its log end " + log.size());
        }
        for (int offset = 0; offset < upTo; offset++) {
            long value = RecordBatchFormat.baseTimestamp(log.get(offset), 0);
            if (offset == committed.size()) {
                committed.add(value);
            } else if (committed.get(offset) != value) {
                throw new AssertionError("broker " + broker.id + " has record " + value + " at offset " + offset
                        + ", but record " + committed.get(offset) + " was committed there");
            }
        }
    }

    /** Ends all failures, and checks that all brokers get the same log and are in sync. */
    void recover() {
        lossy = false;
        metadata.reliable = true;
        time.run(3_000);
        brokers.forEach(this::unfence);
        for (int i = 0; i < 500; i++) {
            produce(brokers.get(i % 3));
            time.run(3);
            check();
        }
        time.run(2_000);
        check();
        PartitionImage partition =
                metadata.image().topic(TOPIC).orElseThrow().partitions().getFirst();
        if (!acknowledged.isEmpty()) {
            throw new AssertionError("acknowledged records were lost, with their offsets: " + acknowledged);
        }
        if (partition.inSync().size() < 3) {
            throw new AssertionError("only " + partition.inSync() + " are in sync after recovery");
        }
        for (ModelBroker broker : brokers) {
            if (broker.log.batches().size() != committed.size()) {
                throw new AssertionError("after recovery broker " + broker.id + " has "
                        + broker.log.batches().size() + " of " + committed.size() + " records");
            }
        }
    }

    int committedRecords() {
        return committed.size();
    }
}
