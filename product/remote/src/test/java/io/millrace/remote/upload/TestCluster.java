package io.millrace.remote.upload;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.InMemoryMetadataLog;
import io.millrace.metadata.MetadataCommand.BeginRestorePoint;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.RemoteSettings;
import io.millrace.remote.log.ManifestPages;
import io.millrace.remote.log.ObjectNames;
import io.millrace.remote.log.RemoteLogReader;
import io.millrace.remote.log.RemoteSegment;
import io.millrace.remote.store.FaultyObjectStore;
import io.millrace.remote.store.MemoryObjectStore;
import io.millrace.storage.Batches;
import io.millrace.storage.SimStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Two brokers with the same records in one tiered topic. Broker 0 leads at first, and has segments of three batches. Those of broker 1 have
 * five. Each batch has one record, whose value is its offset.
 */
final class TestCluster {
    static final String TOPIC = SimStore.partition(0).topic();
    static final Uuid TOPIC_ID = SimStore.partition(0).topicId();
    static final int BATCH_BYTES = batch(0, 0).remaining();
    static final long INTERVAL_MS = 30_000;
    static final long DELETE_DELAY_MS = 600_000;

    final ManualLoop loop = new ManualLoop();
    final InMemoryMetadataLog metadata = new InMemoryMetadataLog();
    final MemoryObjectStore objects;
    final FaultyObjectStore faults;
    final TestBroker first;
    final TestBroker second;
    RemoteSettings settings = settings(Long.MAX_VALUE, 4);

    TestCluster(Map<String, String> configs) throws IOException {
        this(new MemoryObjectStore(() -> 0), new Uuid(9, 9), 1, configs);
    }

    TestCluster(MemoryObjectStore objects, Uuid clusterId, int partitions, Map<String, String> configs)
            throws IOException {
        this.objects = objects;
        faults = new FaultyObjectStore(objects, 1);
        metadata.apply(new CreateCluster(clusterId, FeatureLevel.LATEST));
        for (int id = 0; id < 2; id++) {
            metadata.apply(new RegisterBroker(new BrokerRegistration(
                    id,
                    new Uuid(id, 3),
                    0,
                    List.of(),
                    null,
                    FeatureLevelRange.KNOWN,
                    List.of(),
                    BrokerState.UNFENCED)));
        }
        Map<String, String> all = new HashMap<>(Map.of("remote.storage.enable", "true", "retention.ms", "-1"));
        all.putAll(configs);
        metadata.apply(new CreateTopic(TOPIC, TOPIC_ID, Collections.nCopies(partitions, List.of(0, 1)), all));
        first = new TestBroker(this, 0, 3 * BATCH_BYTES);
        second = new TestBroker(this, 1, 5 * BATCH_BYTES);
    }

    static RemoteSettings settings(long copyBytesPerSecond, int copierThreads) {
        return new RemoteSettings(INTERVAL_MS, copyBytesPerSecond, copierThreads, DELETE_DELAY_MS, 0, 1, 1, 1, 1, 1);
    }

    private static ByteBuffer batch(long timestampMs, long offset) {
        return Batches.batch(timestampMs, "%06d".formatted(offset));
    }

    /** Appends records, without letting time pass. */
    void append(int partition, int records) {
        for (int i = 0; i < records; i++) {
            long offset = first.log(partition).end().offset();
            first.append(partition, batch(loop.nowMs(), offset));
            second.append(partition, batch(loop.nowMs(), offset));
        }
    }

    /** Appends records to partition 0, and lets a second pass, which is far less than the interval of checks. */
    void produce(int records) {
        append(0, records);
        loop.run(1_000);
    }

    /** Lets enough time pass for two sweeps. */
    void awaitSweeps() {
        loop.run(2 * DELETE_DELAY_MS + 4 * INTERVAL_MS);
    }

    void configure(Map<String, String> configs) {
        metadata.apply(new ChangeConfigs(
                List.of(new ConfigChange(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), configs, List.of()))));
    }

    /** Makes broker 1 the leader. */
    void fenceFirst() {
        long epoch = Objects.requireNonNull(metadata.image().brokers().get(0)).epoch();
        metadata.apply(new ChangeBrokerState(0, epoch, BrokerState.FENCED));
    }

    /** Lets the oldest kept restore point be one of the present image. */
    void keepRestorePointsFromNow() {
        metadata.apply(new BeginRestorePoint());
    }

    RemoteLog pointer() {
        return metadata.image().remote().log(TOPIC_ID, 0).orElse(RemoteLog.NONE);
    }

    List<RemoteSegment> segments(RemoteLog log) throws IOException {
        List<RemoteSegment> segments = new ArrayList<>();
        var _ = new RemoteLogReader(log, ManifestPages.of(objects)).firstMatching(0, segment -> !segments.add(segment));
        return segments;
    }

    /** Asserts that the segments of a pointer have each record of this range once. */
    void assertRecords(RemoteLog log, long from, long to) throws IOException {
        List<Long> values = new ArrayList<>();
        for (RemoteSegment segment : segments(log)) {
            try (InputStream in = objects.get(segment.dataKey(), 0, Long.MAX_VALUE)) {
                Batches.values(ByteBuffer.wrap(in.readAllBytes())).forEach(value -> values.add(Long.valueOf(value)));
            }
        }
        assertThat(values).isEqualTo(LongStream.range(from, to).boxed().toList());
        assertThat(log.sizeInBytes()).isEqualTo((to - from) * BATCH_BYTES);
    }

    /** Returns the objects that the pointer of partition 0 does not refer to. */
    List<String> unusedObjects() throws IOException {
        RemoteLogReader reader = new RemoteLogReader(pointer(), ManifestPages.of(objects));
        List<String> unused = new ArrayList<>();
        for (String key : objects.keys()) {
            if (!reader.refersTo(key, ObjectNames.parse(key).orElseThrow().endOffset())) {
                unused.add(key);
            }
        }
        return unused;
    }
}
