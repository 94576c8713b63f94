package io.millrace.replication.throttle;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.PartitionImage.Reassignment;
import io.millrace.metadata.PartitionImage.Recovery;
import io.millrace.metadata.move.MoveImage;
import io.millrace.metadata.move.MoveImage.AutomaticMove;
import io.millrace.metadata.move.MoveKind;
import io.millrace.metadata.move.MovePlan;
import io.millrace.metadata.move.MoveRequest;
import io.millrace.replication.ModelLog;
import io.millrace.replication.VirtualTime;
import io.millrace.replication.follower.SingleLogStore;
import io.millrace.replication.partition.LeaderAndEpoch;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.TopicSettings;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ReplicationThrottleTest {
    @Test
    void parsesThrottledReplicas() {
        ThrottledReplicas listed = ThrottledReplicas.of("0:1,2:3");

        assertThat(listed.contains(0, 1)).isTrue();
        assertThat(listed.contains(0, 3)).isFalse();
        assertThat(ThrottledReplicas.of("*").contains(7, 7)).isTrue();
        assertThat(ThrottledReplicas.of("").contains(0, 1)).isFalse();
        assertThat(ThrottledReplicas.of(null)).isEqualTo(ThrottledReplicas.NONE);
    }

    @Test
    void limitsAddedReplicasUntilTheyAreInSync() {
        ReplicationThrottle throttle = new ReplicationThrottle();
        Partition added = partition(List.of(1), new Reassignment(List.of(2), List.of()));
        assertThat(throttle.atFollower(added)).as("no limit").isNull();
        throttle.limit(Long.MAX_VALUE, Long.MAX_VALUE, 1_000, Long.MAX_VALUE);

        assertThat(throttle.atFollower(added)).isNotNull();
        assertThat(throttle.atFollower(partition(List.of(1, 2), new Reassignment(List.of(2), List.of()))))
                .isNull();
        assertThat(throttle.atFollower(partition(List.of(1), Reassignment.NONE)))
                .isNull();
    }

    @Test
    void limitsAutomaticMovesToTheLowerRate() {
        ReplicationThrottle throttle = new ReplicationThrottle();
        Reassignment adding = new Reassignment(List.of(2), List.of());
        Partition added = partition(List.of(1), adding);
        throttle.limit(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, 1_000);
        assertThat(throttle.atFollower(added)).as("the reassignment of a user").isNull();

        MoveImage repair = MoveImage.EMPTY.withMove(new Uuid(1, 1), 0, new AutomaticMove(MoveKind.REPAIR, List.of(1)));
        throttle.changed(ClusterImage.EMPTY.withMoves(repair), ImageDelta.EMPTY);
        assertThat(throttle.atFollower(added)).isNotNull().matches(throttle::countsOnlyBacklog);
        assertThat(throttle.atFollower(partition(List.of(1, 2), adding))).isNull();

        throttle.limit(Long.MAX_VALUE, Long.MAX_VALUE, 500, 1_000);
        assertThat(throttle.atFollower(added)).isNotNull().doesNotMatch(throttle::countsOnlyBacklog);
    }

    @Test
    void appliesTheRateOfARequestAtLeaderAndFollowerUntilItEnds() {
        ReplicationThrottle throttle = new ReplicationThrottle();
        Partition added = partition(List.of(1), new Reassignment(List.of(2), List.of()));
        throttle.limit(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, 1_000);
        MoveImage repair =
                MoveImage.EMPTY.withMove(new Uuid(1, 1), 0, new AutomaticMove(MoveKind.REQUESTED, List.of(1)));
        var request = new MoveRequest(1, new MovePlan(1, 1, 5_000, List.of()), 0, Optional.empty());

        throttle.changed(ClusterImage.EMPTY.withMoves(repair.withRequest(request)), ImageDelta.EMPTY);
        assertThat(throttle.isThrottledAtLeader(added, 2)).isTrue();
        for (var rate : List.of(throttle.sent(), Objects.requireNonNull(throttle.atFollower(added)))) {
            rate.take(5_000, 0);
            assertThat(rate.waitNanos(0)).isEqualTo(TimeUnit.SECONDS.toNanos(1));
        }

        throttle.changed(ClusterImage.EMPTY.withMoves(repair), ImageDelta.EMPTY);
        assertThat(throttle.isThrottledAtLeader(added, 2)).isFalse();
        assertThat(throttle.atFollower(added)).isNotNull().matches(throttle::countsOnlyBacklog);
    }

    @Test
    void countsOnlyFetchesThatReduceTheBacklog() {
        CopyBacklog backlog = new CopyBacklog();
        ByteBuffer twoRecords = MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(new byte[1]), new SimpleRecord(new byte[1]))
                .buffer();
        assertThat(LongStream.of(100, 100, 101, 105, 105, 105)
                        .mapToObj(highWatermark -> backlog.isReducedBy(twoRecords, highWatermark)))
                .containsExactly(true, true, true, false, false, true);
        assertThat(new CopyBacklog().isReducedBy(twoRecords, 0)).as("caught up").isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "fast, 1000000, 99, 50000000, 20",
        "slow, 1000000, 250, 50000000, 500",
        "the limit is lower, 1000000, 250, 1000000, 1000",
        "the leader has waited for records, 100000, 400, 50000000, 2",
        "a broker has paused, 1000000, 30000, 50000000, 4000"
    })
    void waitsTwiceAsLongAsASlowFetchHasTaken(String fetch, int bytes, long fetchMs, long limit, long waitMs) {
        var partition = new FetchResponseData.PartitionData()
                .setRecords(MemoryRecords.readableRecords(ByteBuffer.allocate(bytes)));
        var response = new FetchResponseData()
                .setResponses(
                        List.of(new FetchResponseData.FetchableTopicResponse().setPartitions(List.of(partition))));
        ByteRate rate = new ByteRate();
        rate.limit(limit);

        long waitNanos = rate.take(bytes, FetchCost.tolerableRate(response, TimeUnit.MILLISECONDS.toNanos(fetchMs)), 0);

        assertThat(TimeUnit.NANOSECONDS.toMillis(waitNanos)).as(fetch).isEqualTo(waitMs);
    }

    @ParameterizedTest
    @EnumSource
    void onlyBalancingGivesWay(MoveKind kind) {
        ReplicationThrottle throttle = new ReplicationThrottle();
        MoveImage repair = MoveImage.EMPTY.withMove(new Uuid(1, 1), 0, new AutomaticMove(kind, List.of(1)));
        throttle.changed(ClusterImage.EMPTY.withMoves(repair), ImageDelta.EMPTY);

        assertThat(throttle.givesWay(partition(List.of(1), new Reassignment(List.of(2), List.of()))))
                .isEqualTo(kind == MoveKind.BALANCE);
    }

    @Test
    void endsAWaitSoonAfterTheLimitHasChanged() {
        VirtualTime time = new VirtualTime();
        ByteRate rate = new ByteRate();
        rate.limit(1);
        List<Integer> resumed = new ArrayList<>();
        for (int bytes : List.of(5, 50)) {
            rate.take(bytes, 0);
            rate.whenReady(
                    0,
                    (delayMs, task) -> {
                        var _ = time.schedule(task, delayMs, TimeUnit.MILLISECONDS);
                    },
                    () -> resumed.add(bytes));
        }
        time.run(4_900);
        assertThat(resumed).isEmpty();
        time.run(200);
        assertThat(resumed).containsExactly(5);
        rate.limit(1_000);
        time.run(1_000);
        assertThat(resumed).containsExactly(5, 50);
    }

    @Test
    void delaysNextTransferAccordingToRate() {
        ByteRate rate = new ByteRate();
        rate.limit(1_000);
        assertThat(rate.waitNanos(0)).isZero();
        rate.take(500, 0);
        rate.take(500, 0);
        assertThat(rate.waitNanos(0)).isEqualTo(TimeUnit.SECONDS.toNanos(1));
        assertThat(rate.waitNanos(TimeUnit.SECONDS.toNanos(2))).isZero();
        rate.take(500, TimeUnit.SECONDS.toNanos(2));
        assertThat(rate.waitNanos(TimeUnit.SECONDS.toNanos(2))).isEqualTo(TimeUnit.MILLISECONDS.toNanos(500));
        rate.limit(Long.MAX_VALUE);
        rate.take(1 << 30, 0);
        assertThat(rate.waitNanos(0)).isZero();
    }

    /** A partition that broker 2 follows. */
    private static Partition partition(List<Integer> inSync, Reassignment reassignment) {
        TopicIdPartition id = new TopicIdPartition(new Uuid(1, 1), 0, "t");
        VirtualTime time = new VirtualTime();
        PartitionImage image =
                new PartitionImage(List.of(1, 2), inSync, 1, 5, 0, Recovery.NONE, reassignment, List.of());
        return new Partition(
                id,
                new SingleLogStore(new ModelLog(id, time, () -> 1)),
                new LeaderAndEpoch(2, image),
                TopicSettings.DEFAULTS);
    }
}
