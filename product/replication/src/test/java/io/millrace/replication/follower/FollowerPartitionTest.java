package io.millrace.replication.follower;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.ModelLog;
import io.millrace.replication.VirtualTime;
import io.millrace.replication.partition.FollowerPosition;
import io.millrace.replication.partition.LeaderAndEpoch;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.replication.validation.TestBatches;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.Tiering;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 2 follows broker 1 under leader epoch 5. */
class FollowerPartitionTest implements FollowerPartition.Fetcher {
    private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 1), 0, "t");

    private final VirtualTime time = new VirtualTime();
    private final ModelLog log = new ModelLog(ID, time, () -> 1);
    private final Partition partition = new Partition(
            ID,
            new SingleLogStore(log),
            new LeaderAndEpoch(2, new PartitionImage(List.of(1, 2), List.of(1, 2), 1, 5, 0)),
            TopicSettings.DEFAULTS);
    private long nowMs;
    private CompletableFuture<Void> kept =
            CompletableFuture.failedFuture(new AssertionError("no committed record is truncated"));
    private final FollowerPartition follower =
            new FollowerPartition(partition, 5, this, (_, _, _) -> kept, () -> nowMs);
    private final List<String> calls = new ArrayList<>();
    private boolean isFull;

    @BeforeEach
    void open() {
        assertThat(partition.log()).isCompleted();
    }

    @Test
    void appendsRecordsAndAdvancesHighWatermark() {
        respond(records(0, 3).setHighWatermark(2));

        assertThat(log.end().offset()).isEqualTo(3);
        assertThat(partition.highWatermark().offset()).isEqualTo(2);
        assertThat(follower.position().replica()).isEqualTo(new FollowerPosition(5, 0, 3, 3));
        assertThat(follower.position().lastFetchedEpoch()).isEqualTo(4);
    }

    @Test
    void storesNothingButFollowsTheHighWatermarkWhileItWaitsForSpace() {
        respond(records(0, 3));
        isFull = true;
        respond(records(3, 2).setHighWatermark(5));

        assertThat(log.end().offset()).isEqualTo(3);
        assertThat(partition.highWatermark().offset()).isEqualTo(3);
    }

    @Test
    void truncatesWhereLogsDiverge() {
        respond(records(0, 3));
        respond(records(3, 2));
        respond(new PartitionData()
                .setDivergingEpoch(new EpochEndOffset().setEpoch(4).setEndOffset(3)));

        assertThat(log.end().offset()).isEqualTo(3);
        assertThat(calls).endsWith("pause", "fetch");
    }

    @Test
    void restartsWhenLeaderHasDeletedNextRecordsEvenWithinBatch() {
        respond(records(0, 3));
        respond(new PartitionData()
                .setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code())
                .setLogStartOffset(102));
        assertThat(follower.position().replica().fetchOffset()).isEqualTo(102);
        respond(records(100, 5).setLogStartOffset(102));

        assertThat(log.end().offset()).isEqualTo(105);
        assertThat(log.batches()).hasSize(1);
    }

    @Test
    void ignoresResponseToRequestBeforeLogHasChanged() {
        follower.position();
        var _ = log.restart(7);
        time.run(10);
        follower.handleResponse(records(0, 3), newAppends());

        assertThat(log.batches()).isEmpty();
    }

    @Test
    void asksTheLeaderToCheckABatchWithAWrongChecksum() {
        respond(records(0, 3));
        PartitionData damaged = records(3, 2);
        ((MemoryRecords) damaged.records()).buffer().put(RecordBatchFormat.MAX_TIMESTAMP, (byte) 1);
        respond(damaged);
        assertThat(log.end().offset()).isEqualTo(3);
        assertThat(calls).endsWith("pause", "check 3", "retryLater");
    }

    @Test
    void appendsAnUnusualHeaderOnlyAfterTheLeaderHasCheckedIt() {
        respond(records(0, 3));
        PartitionData unusual = records(3, 2);
        RecordBatchFormat.assign(((MemoryRecords) unusual.records()).buffer(), 0, 3, 3);
        respond(unusual);
        assertThat(log.end().offset()).isEqualTo(3);
        assertThat(calls).endsWith("pause", "check 3", "fetch");

        respond(unusual);
        assertThat(log.end().offset()).isEqualTo(5);
        respond(records(69, 2));
        assertThat(calls).endsWith("pause", "check 5", "fetch");
    }

    @Test
    void fetchesAnOutdatedLogAgainOnceAfterItsRecordsAreKept() {
        findCompactedLog(Duration.ofDays(1));
        respond(records(5, 2).setHighWatermark(7));
        assertThat(log.end().offset()).isEqualTo(3);
        assertThat(calls).endsWith("pause", "retryLater");

        kept = CompletableFuture.completedFuture(null);
        respond(records(5, 2).setHighWatermark(7));
        assertThat(log.end().offset()).isZero();

        respond(records(1, 2).setHighWatermark(7));
        respond(records(5, 2).setHighWatermark(7));
        assertThat(log.end().offset()).isEqualTo(7);
    }

    @Test
    void fetchesALogWithoutTimestampsAgainAlthoughItsFileIsRecent() {
        findCompactedLog(Duration.ofMinutes(1));
        log.removeTimestamps();
        kept = CompletableFuture.completedFuture(null);
        respond(records(5, 2).setHighWatermark(7));
        assertThat(log.end().offset()).isZero();
    }

    @Test
    void continuesARecentLogAcrossAGap() {
        findCompactedLog(Duration.ofHours(11));
        respond(records(5, 2).setHighWatermark(7));
        assertThat(log.end().offset()).isEqualTo(7);
    }

    @Test
    void continuesAnOldLogWithoutAGapBelowTheHighWatermark() {
        findCompactedLog(Duration.ofDays(1));
        respond(records(3, 2).setHighWatermark(5));
        respond(records(8, 2).setHighWatermark(5));
        assertThat(log.end().offset()).isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource({
        "caught up, 0, 3, 3, false",
        "lacks committed records, 0, 4, 4, true",
        "leader may have committed more, 0, 3, -1, true",
        "has deleted records, 1, 3, 3, true"
    })
    void followerThatStartsInSyncComparesAtItsElectionUnlessItHasCaughtUp(
            String state, long start, long committed, long stable, boolean compares) {
        partition.foundOnDisk();
        respond(records(0, 3)
                .setLogStartOffset(start)
                .setHighWatermark(committed)
                .setLastStableOffset(stable));

        elect();

        assertThat(partition.isComparing()).as(state).isEqualTo(compares);
    }

    @Test
    void followerOutsideTheInSyncReplicasComparesAtItsElection() {
        partition.foundOnDisk();
        partition.update(new PartitionImage(List.of(1, 2), List.of(1), 1, 5, 1), TopicSettings.DEFAULTS);
        respond(records(0, 3).setHighWatermark(3).setLastStableOffset(3));

        elect();

        assertThat(partition.isComparing()).isTrue();
    }

    private void elect() {
        partition.update(new PartitionImage(List.of(1, 2), List.of(2), 2, 6, 2), TopicSettings.DEFAULTS);
    }

    /** Gives the log three records that this follower has not fetched. */
    private void findCompactedLog(Duration age) {
        log.reconfigure(new LogConfig(
                LogConfig.Durability.DISK,
                LogConfig.Cleanup.COMPACT,
                1 << 20,
                60_000,
                0,
                1 << 20,
                4096,
                -1,
                -1,
                0,
                1 << 20,
                TimestampType.CREATE_TIME,
                Tiering.OFF));
        log.append(LogAppend.of(
                ((MemoryRecords) records(0, 3).records()).buffer(), 5, LogAppend.Origin.REPLICATION, _ -> {}));
        time.run(10);
        nowMs = age.toMillis();
    }

    private void respond(PartitionData response) {
        follower.position();
        FetchResponseAppends appends = newAppends();
        follower.handleResponse(response, appends);
        appends.allAdded();
        time.run(10);
    }

    private static FetchResponseAppends newAppends() {
        FetchedRecords empty = new FetchedRecords() {
            @Override
            public FetchResponseData response() {
                return new FetchResponseData();
            }

            @Override
            public void release() {
                // no buffer
            }
        };
        return new FetchResponseAppends(empty, _ -> {});
    }

    private static PartitionData records(long offset, int count) {
        ByteBuffer batch = TestBatches.batch(count, 1);
        RecordBatchFormat.assign(batch, 0, offset, 4);
        return new PartitionData().setRecords(MemoryRecords.readableRecords(batch));
    }

    @Override
    public void positionChanged(FollowerPartition partition) {
        calls.add("positionChanged");
    }

    @Override
    public void fetch(FollowerPartition partition) {
        calls.add("fetch");
    }

    @Override
    public void pause(FollowerPartition partition) {
        calls.add("pause");
    }

    @Override
    public boolean throttle(FollowerPartition partition, ByteBuffer batches, long highWatermark) {
        return false;
    }

    @Override
    public boolean lacksSpace(FollowerPartition partition) {
        return isFull;
    }

    @Override
    public void renewSession() {
        throw new AssertionError("no fetch is overtaken");
    }

    @Override
    public void waitForSpace(FollowerPartition partition) {
        calls.add("waitForSpace");
    }

    @Override
    public void retryLater(FollowerPartition partition, int earlierFailures) {
        calls.add("retryLater");
    }

    @Override
    public CompletableFuture<Void> checkAtLeader(FollowerPartition partition, long offset) {
        calls.add("check " + offset);
        return CompletableFuture.completedFuture(null);
    }
}
