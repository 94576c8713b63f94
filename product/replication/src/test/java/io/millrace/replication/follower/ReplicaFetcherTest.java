package io.millrace.replication.follower;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.ModelLog;
import io.millrace.replication.ModelMetadata;
import io.millrace.replication.VirtualTime;
import io.millrace.replication.follower.ReplicationConfig.FetchLimits;
import io.millrace.replication.partition.LeaderAndEpoch;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.replication.throttle.ReplicationThrottle;
import io.millrace.replication.validation.TestBatches;
import io.millrace.storage.LogAppend;
import java.io.IOException;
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
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Broker 2 follows broker 1, which has no new records. */
class ReplicaFetcherTest {
    private static final RecordKeeper KEEPER =
            (_, _, _) -> CompletableFuture.failedFuture(new AssertionError("no committed record is truncated"));
    private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 1), 0, "t");
    private static final long FLUSH_MS = 35;
    private static final long NO_PARTITION = -1;

    private final VirtualTime time = new VirtualTime();
    private final ModelLog log = new ModelLog(ID, time, () -> FLUSH_MS);
    private final List<Long> reportedDurable = new ArrayList<>();
    private final List<Long> reportedLogStart = new ArrayList<>();
    private final List<Integer> sessionEpochs = new ArrayList<>();
    private final List<CompletableFuture<FetchedRecords>> unanswered = new ArrayList<>();
    private boolean respondsByItself = true;

    /** If positive, each response takes so long, and has the partition. */
    private long busyLeaderMs;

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

    /** The leader has counted the high watermark as sent, and leaves the partition out of later responses. */
    @Test
    void followsTheHighWatermarkOfAnOvertakenFetch() {
        Partition partition = inSyncPartition();
        ReplicaFetcher fetcher = followAndGetServed(partition);
        var overtaken = unanswered.getLast();
        time.run(20);
        fetcher.reportPosition(new ReplicaId(ID.topicId(), ID.partition()));
        assertThat(unanswered.getLast()).isNotSameAs(overtaken);

        overtaken.complete(response(3));

        assertThat(partition.highWatermark().offset()).isEqualTo(3);
    }

    @Test
    void renewsTheSessionIfTheResponseToAnOvertakenFetchIsLost() {
        ReplicaFetcher fetcher = followAndGetServed(inSyncPartition());
        var overtaken = unanswered.getLast();
        time.run(20);
        fetcher.reportPosition(new ReplicaId(ID.topicId(), ID.partition()));

        overtaken.completeExceptionally(new IOException("connection reset"));
        unanswered.getLast().complete(response(NO_PARTITION));

        assertThat(sessionEpochs).containsExactly(0, 1, 2, 0);
    }

    /**
     * A busy leader answers later than a fetch may be overtaken. If each overtaken response caused a renewal that overtakes the next fetch,
     * the follower would download the same records for ever, and store none.
     */
    @Test
    void catchesUpWithABusyLeaderAfterAnOvertakenFetch() {
        Partition partition = inSyncPartition();
        ReplicaFetcher fetcher = followAndGetServed(partition);
        busyLeaderMs = 50;
        time.run(20);
        fetcher.follow(partition, 5); // as in a new leader epoch, the log is not known to match
        time.run(20);
        fetcher.reportPosition(new ReplicaId(ID.topicId(), ID.partition()));

        time.run(60_000);

        assertThat(partition.highWatermark().offset()).isEqualTo(3);
        assertThat(sessionEpochs).filteredOn(epoch -> epoch == 0).hasSize(2);
    }

    /** The fetch that overtakes it would name the session that the leader has just closed. */
    @Test
    void doesNotOvertakeTheFetchThatRestartsASession() {
        ReplicaFetcher fetcher = followAndGetServed(inSyncPartition());
        unanswered.getLast().completeExceptionally(new IOException("connection reset"));
        time.run(100);

        fetcher.reportPosition(new ReplicaId(ID.topicId(), ID.partition()));
        time.run(100);
        assertThat(sessionEpochs).containsExactly(0, 1, 0);

        unanswered.getLast().complete(response(0));
        assertThat(sessionEpochs).containsExactly(0, 1, 0, 1);
    }

    @Test
    void servesAnIdlePartitionWithoutFurtherRequests() {
        Partition partition = inSyncPartition();
        var _ = followAndGetServed(partition);

        for (int i = 0; i < 200; i++) {
            time.run(500);
            unanswered.getLast().complete(response(NO_PARTITION));
            assertThat(partition.checkReplica(-1)).isEqualTo(Errors.NONE);
        }

        assertThat(sessionEpochs).hasSize(202).containsOnlyOnce(0);
        assertThat(reportedDurable).hasSize(1);
    }

    /** By then the controller has replaced a dead leader, so that no consumer is sent to it. */
    @Test
    void stopsServingLaterThanTheSessionOfASilentLeaderEnds() {
        Partition partition = inSyncPartition();
        var _ = followAndGetServed(partition);

        time.run(15_000);
        assertThat(partition.checkReplica(-1)).isEqualTo(Errors.NONE);
        time.run(3_500);
        assertThat(partition.checkReplica(-1)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

        unanswered.getLast().complete(response(NO_PARTITION));
        assertThat(partition.checkReplica(-1)).isEqualTo(Errors.NONE);
    }

    @Test
    void waitsLongerThanAFetchDoes() {
        var config = new ReplicationConfig(
                120_000, 1, new FetchLimits(60_000, 1, 100, 100), 100, ReplicationConfig.Selector.RACK, 100, 9_000);

        assertThat(config.followerSilenceMaxMs()).isBetween(61_000L, 4 * config.contactCheckMs());
    }

    /** Has three records, of which none is known to be committed. */
    private Partition inSyncPartition() {
        ByteBuffer batch = TestBatches.batch(3, 1);
        RecordBatchFormat.assign(batch, 0, 0, 5);
        log.append(LogAppend.of(batch, 5, LogAppend.Origin.REPLICATION, _ -> {}));
        time.run(10 * FLUSH_MS);
        return partition(List.of(1, 2));
    }

    /** The test completes all further fetches itself. */
    private ReplicaFetcher followAndGetServed(Partition partition) {
        respondsByItself = false;
        assertThat(partition.log()).isCompleted();
        ReplicaFetcher fetcher = fetcher();
        fetcher.follow(partition, 5);
        unanswered.getLast().complete(response(0));
        return fetcher;
    }

    private static FetchedRecords response(long highWatermark) {
        var response = new FetchResponseData().setSessionId(7);
        if (highWatermark != NO_PARTITION) {
            response.responses()
                    .add(new FetchableTopicResponse()
                            .setTopicId(ID.topicId())
                            .setPartitions(List.of(new PartitionData().setHighWatermark(highWatermark))));
        }
        return new FetchedRecords() {
            @Override
            public FetchResponseData response() {
                return response;
            }

            @Override
            public void release() {
                // no buffer
            }
        };
    }

    private Partition partition() {
        return partition(List.of(1));
    }

    private Partition partition(List<Integer> inSync) {
        return new Partition(
                ID,
                new SingleLogStore(log),
                new LeaderAndEpoch(2, new PartitionImage(List.of(1, 2), inSync, 1, 5, 0)),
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
        sessionEpochs.add(request.sessionEpoch());
        if (busyLeaderMs > 0) {
            var _ = time.schedule((Runnable) () -> response.complete(response(3)), busyLeaderMs, TimeUnit.MILLISECONDS);
        } else if (respondsByItself) {
            var _ = time.schedule(
                    (Runnable) () -> response.complete(response(NO_PARTITION)),
                    request.maxWaitMs() + 1,
                    TimeUnit.MILLISECONDS);
        } else {
            unanswered.add(response);
        }
        return response;
    }
}
