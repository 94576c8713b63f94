package io.millrace.replication.follower;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.ModelLog;
import io.millrace.replication.ModelMetadata;
import io.millrace.replication.VirtualTime;
import io.millrace.replication.partition.LeaderAndEpoch;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.replication.throttle.ReplicationThrottle;
import io.millrace.replication.validation.TestBatches;
import io.millrace.storage.LogAppend;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.junit.jupiter.api.Test;

/** Broker 2 follows broker 1, which has no new records. */
class ReplicaFetcherTest {
    private static final RecordKeeper KEEPER =
            (_, _, _) -> CompletableFuture.failedFuture(new AssertionError("no committed record is truncated"));
    private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 1), 0, "t");
    private static final long FLUSH_MS = 35;

    private final VirtualTime time = new VirtualTime();
    private final ModelLog log = new ModelLog(ID, time, () -> FLUSH_MS);
    private final List<Long> reportedDurable = new ArrayList<>();
    private final List<Long> reportedLogStart = new ArrayList<>();

    /** Otherwise the follower would stay out of sync, and its records uncommitted, until the next produce request. */
    @Test
    void reportsRecordsOfEarlierLeaderWhenTheyAreDurable() {
        Partition partition = partition();
        ByteBuffer batch = TestBatches.batch(3, 1);
        RecordBatchFormat.assign(batch, 0, 0, 4);
        log.append(LogAppend.of(batch, 4, LogAppend.Origin.REPLICATION, _ -> {}));
        assertThat(partition.log()).isCompleted();

        fetcher().follow(partition, 5);
        time.run(10 * FLUSH_MS);

        assertThat(reportedDurable).startsWith(0L).endsWith(3L);
    }

    /** A partition gets another fetcher when it changes its transport, or the number of fetchers changes. */
    @Test
    void reportsRecordsThatAnEarlierFetcherWritesLate() {
        Partition partition = partition();
        assertThat(partition.log()).isCompleted();
        ReplicaFetcher fetcher = fetcher();
        fetcher.follow(partition, 5);
        time.run(10 * FLUSH_MS);
        ByteBuffer batch = TestBatches.batch(3, 1);
        RecordBatchFormat.assign(batch, 0, 0, 5);

        log.append(LogAppend.of(batch, 5, LogAppend.Origin.REPLICATION, _ -> {}));
        while (log.end().offset() == 0) {
            time.run(1);
        }
        fetcher.reportPosition(new ReplicaId(ID.topicId(), ID.partition()));
        time.run(10 * FLUSH_MS);

        assertThat(reportedDurable).containsExactly(0L, 0L, 3L);
    }

    /** Otherwise the leader would keep sending consumers here for deleted records, until the next produce request. */
    @Test
    void reportsLogStartOffsetOnRequest() {
        Partition partition = partition();
        assertThat(partition.log()).isCompleted();
        ReplicaFetcher fetcher = fetcher();
        fetcher.follow(partition, 5);
        time.run(10 * FLUSH_MS);
        var _ = log.restart(9);
        time.run(2 * FLUSH_MS);
        assertThat(reportedLogStart).containsOnly(0L);

        fetcher.reportPosition(new ReplicaId(ID.topicId(), ID.partition()));
        time.run(2 * FLUSH_MS);

        assertThat(reportedLogStart).endsWith(9L);
    }

    @Test
    void keepsFetchingWhenNumberOfFetchersChanges() {
        Partition partition = partition();
        assertThat(partition.log()).isCompleted();
        ReplicaFetchers fetchers = new ReplicaFetchers(
                environment(), ReplicationConfig.DEFAULTS, new ReplicationThrottle(), KEEPER, ReplicaState::new);
        fetchers.follow(new ReplicaId(ID.topicId(), ID.partition()), partition, 1, 5);
        time.run(10 * FLUSH_MS);
        assertThat(fetchers.count(1)).isEqualTo(1);

        fetchers.resize(3);
        var _ = log.restart(9);
        time.run(2 * FLUSH_MS);
        fetchers.reportPosition(new ReplicaId(ID.topicId(), ID.partition()));
        time.run(2 * FLUSH_MS);

        assertThat(fetchers.count(1)).isEqualTo(3);
        assertThat(reportedLogStart).endsWith(9L);
    }

    private Partition partition() {
        return new Partition(
                ID,
                new SingleLogStore(log),
                new LeaderAndEpoch(2, new PartitionImage(List.of(1, 2), List.of(1), 1, 5, 0)),
                TopicSettings.DEFAULTS);
    }

    private ReplicationEnvironment environment() {
        return new ReplicationEnvironment(
                (_, request) -> fetch(request),
                time,
                time::nowNanos,
                new ModelMetadata(time, new Random(1)).new View());
    }

    private ReplicaFetcher fetcher() {
        return new ReplicaFetcher(
                1, environment(), ReplicationConfig.DEFAULTS, new ReplicationThrottle(), KEEPER, ReplicaState::new);
    }

    /** Records the reported offsets. Responds without records after the maximum wait. */
    private CompletableFuture<FetchedRecords> fetch(FetchRequestData request) {
        request.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    reportedDurable.add(DurableOffsetField.read(partition));
                    reportedLogStart.add(partition.logStartOffset());
                }));
        CompletableFuture<FetchedRecords> response = new CompletableFuture<>();
        FetchedRecords empty = new FetchedRecords() {
            @Override
            public FetchResponseData response() {
                return new FetchResponseData().setSessionId(7);
            }

            @Override
            public void release() {
                // no buffer
            }
        };
        var _ = time.schedule(
                (Runnable) () -> response.complete(empty), request.maxWaitMs() + 1, TimeUnit.MILLISECONDS);
        return response;
    }
}
