package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.PartitionImage;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogPosition;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Broker 1 leads or follows a partition that broker 2 replicates, too. */
class PartitionRolesTest {
    private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 2), 0, "t");
    private static final TopicSettings TWO_IN_SYNC =
            new TopicSettings(LogConfig.DEFAULTS, 2, Long.MAX_VALUE, 0, null, 0, TopicSettings.ANY_DECOMPRESSED_BYTES);

    private final FakeLogStore store = new FakeLogStore();
    private final Partition partition = new Partition(ID, store, new LeaderAndEpoch(1, image(1, 5, 1, 2)), TWO_IN_SYNC);

    @Test
    void acksAllWaitsUntilRecordsAreDurableAtFollower() {
        TestAppend append = appendDurably();
        assertThat(append.done()).isFalse();
        fetched(5, 1, 0);
        assertThat(append.done()).isFalse();
        fetched(5, 1, 1);

        assertThat(append.acknowledged()).isTrue();
    }

    @Test
    void ignoresFetchOfFollowerWithOtherLeaderEpoch() {
        appendDurably();

        assertThat(fetched(4, 1, 1)).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
        assertThat(partition.highWatermark().offset()).isZero();
    }

    @Test
    void newLeaderIsBehindEarlierLeaderUntilFollowersHaveFetched() {
        partition.update(image(2, 6, 1, 2), TWO_IN_SYNC);
        assertThat(partition.log()).isCompleted();
        log().queued.clear();
        partition.update(image(1, 7, 1, 2), TWO_IN_SYNC);
        appendDurably();
        partition.update(image(1, 8, 1, 2), TWO_IN_SYNC);

        assertThat(partition.isBehindEarlierLeader()).isTrue();
        fetched(8, 1, 1);
        assertThat(partition.isBehindEarlierLeader()).isFalse();
    }

    @Test
    void failsWaitingAppendsWhenLogIsTruncated() {
        TestAppend append = appendDurably();
        log().listener().truncated(new LogPosition(0, 0, 0));

        assertThat(append.error).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void failsWithNotEnoughReplicasWhenAppendTimesOutBelowMinimum() {
        TestAppend append = appendDurably();
        partition.update(new PartitionImage(List.of(1, 2), List.of(1), 1, 5, 6), TWO_IN_SYNC);
        assertThat(append.done()).isFalse();
        append.timedOut = true;
        partition.expireAppends(0);

        assertThat(append.error).isEqualTo(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    }

    @Test
    void queuesAppendsWhileLogIsTruncated() {
        partition.update(image(2, 6, 1, 2), TWO_IN_SYNC);
        assertThat(partition.log()).isCompleted();
        CompletableFuture<LogPosition> truncation = new CompletableFuture<>();
        assertThat(partition.truncate(6, _ -> truncation)).isNotDone();
        assertThat(partition.logAfterTruncation()).isNotDone();

        partition.update(image(1, 7, 1, 2), TWO_IN_SYNC);
        partition.append(new TestAppend(PartitionAppend.ACKS_ALL));
        assertThat(log().queued).isEmpty();
        truncation.complete(new LogPosition(0, 0, 0));

        assertThat(log().queued).hasSize(1);
        assertThat(partition.logAfterTruncation()).isCompleted();
    }

    @Test
    void leaderDoesNotTruncate() {
        assertThat(partition.log()).isCompleted();

        assertThat(partition.truncate(5, log -> log.truncate(0))).isCompletedExceptionally();
        assertThat(log().fence).isEqualTo(5);
    }

    @Test
    void completesDeleteRecordsWhenFollowerHasDeletedToo() {
        appendDurably();
        fetched(5, 1, 1);
        CompletableFuture<Long> deletion = new CompletableFuture<>();
        partition.deleteBefore(1, deletion);
        assertThat(deletion).isNotDone();

        partition.fetched(new FollowerFetch(2, 1, new FollowerPosition(5, 1, 1, 1), true), 0);

        assertThat(deletion).isCompletedWithValue(1L);
    }

    @Test
    void failsDeleteRecordsWhenLeaderChanges() {
        appendDurably();
        CompletableFuture<Long> deletion = new CompletableFuture<>();
        partition.deleteBefore(1, deletion);
        partition.update(image(2, 6, 1, 2), TWO_IN_SYNC);

        assertThat(deletion).isCompletedExceptionally();
    }

    private TestAppend appendDurably() {
        TestAppend append = new TestAppend(PartitionAppend.ACKS_ALL);
        partition.append(append);
        log().write();
        log().flush();
        return append;
    }

    private Errors fetched(int leaderEpoch, long offset, long durable) {
        FollowerPosition position = new FollowerPosition(leaderEpoch, 0, offset, durable);
        return partition.fetched(new FollowerFetch(2, 1, position, true), 0);
    }

    private FakeLog log() {
        return store.log(ID, LogConfig.DEFAULTS);
    }

    private static PartitionImage image(int leader, int epoch, Integer... inSync) {
        return new PartitionImage(List.of(1, 2), List.of(inSync), leader, epoch, epoch);
    }
}
