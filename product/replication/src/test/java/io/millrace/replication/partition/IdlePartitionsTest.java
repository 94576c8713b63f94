package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.SlowBrokers;
import io.millrace.replication.ModelMetadata;
import io.millrace.replication.Replicas;
import io.millrace.replication.Replication;
import io.millrace.replication.VirtualTime;
import io.millrace.replication.follower.ReplicationConfig;
import io.millrace.replication.follower.ReplicationEnvironment;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Broker 1 leads many partitions that have been idle for an hour. It does not check them, but misses nothing when one gets records. */
class IdlePartitionsTest {
    private static final int PARTITIONS = 200;
    private static final int BUSY = 7;
    private static final long LAG_MAX_MS = ReplicationConfig.DEFAULTS.lagTimeMaxMs();
    private static final long HOUR_MS = 3_600_000;

    private final VirtualTime time = new VirtualTime();
    private final ModelMetadata cluster = new ModelMetadata(time, new Random(1));
    private final MetadataLog metadata = cluster.new View();
    private final FakeLogStore store = new FakeLogStore();
    private final Replicas replicas = new Replicas(1, store, (_, _) -> TopicSettings.DEFAULTS);
    private final Replication replication = new Replication(
            replicas,
            new ReplicationEnvironment((_, _) -> new CompletableFuture<>(), time, time::nowNanos, metadata),
            ReplicationConfig.DEFAULTS);

    @BeforeEach
    void becomeIdle() {
        cluster.reliable = true;
        metadata.subscribe(replicas);
        metadata.subscribe(replication);
        apply(new CreateCluster(Uuid.ONE_UUID, FeatureLevel.LATEST));
        for (int id = 1; id <= 3; id++) {
            apply(new RegisterBroker(new BrokerRegistration(id, new Uuid(1, id), 0, List.of(), null, false)));
        }
        apply(new CreateTopic("t", new Uuid(2, 2), Collections.nCopies(PARTITIONS, List.of(1, 2, 3)), Map.of()));
        for (int index = 0; index < PARTITIONS; index++) {
            assertThat(partition(index).anyLog()).isCompleted();
            fetch(2, index, 0);
            fetch(3, index, 0);
        }
        time.run(HOUR_MS);
    }

    @Test
    void checksOnlyThePartitionThatHasNewRecordsUntilItsFollowersHaveThem() {
        assertThat(checkedLogsWithin(10_000)).isZero();

        append();
        assertThat(checkedLogsWithin(10_000)).isEqualTo(1);

        fetch(2, BUSY, 1);
        fetch(3, BUSY, 1);
        time.run(1_000);
        assertThat(checkedLogsWithin(10_000)).isZero();
    }

    @Test
    void countsTheLagOfAFollowerFromTheFirstRecordAfterTheIdleTime() {
        TestAppend append = append();
        fetch(2, BUSY, 1);

        time.run(LAG_MAX_MS - 1_000);
        assertThat(inSync()).containsExactly(1, 2, 3);

        time.run(1_600);
        assertThat(inSync()).containsExactly(1, 2);
        assertThat(append.acknowledged()).isTrue();
    }

    @Test
    void doesNotCheckAnIdlePartitionWithAFollowerThatIsDownAndTakesItBackAtItsFetch() {
        append();
        fetch(2, BUSY, 1);
        time.run(2 * LAG_MAX_MS);
        assertThat(inSync()).containsExactly(1, 2);
        assertThat(checkedLogsWithin(HOUR_MS)).isZero();

        fetch(3, BUSY, 1);
        time.run(100);

        assertThat(inSync()).containsExactly(1, 2, 3);
    }

    @Test
    void failsAnAppendThatTimesOutAfterTheIdleTime() {
        TestAppend append = append();
        append.timedOut = true;

        time.run(500);

        assertThat(append.error).isEqualTo(Errors.REQUEST_TIMED_OUT);
    }

    @Test
    void needsNoFetchOfAnIdlePartitionFromAFollowerUntilItsDemotionEnds() {
        var evidence = new SlowBrokers.Evidence(SlowBrokers.Symptom.DISK, 100, 1);
        apply(SlowBrokers.mark(new SlowBrokers.Mark(3, evidence, 0)));
        time.run(100);
        assertThat(replication.mayJoin(partition(BUSY), 3)).isFalse();
        assertThat(replication.mayJoin(partition(BUSY), 2)).isFalse();

        apply(SlowBrokers.unmark(3));
        assertThat(replication.mayJoin(partition(BUSY), 3)).isTrue();
    }

    @Test
    void timesNoFollowerBeforeItsFirstFetch() {
        apply(new CreateTopic("new", new Uuid(3, 3), List.of(List.of(1, 2, 3)), Map.of()));
        Partition partition = Objects.requireNonNull(replicas.partition("new", 0));
        assertThat(partition.anyLog()).isCompleted();

        partition.services().appended(partition, 0);
        time.run(1_000);

        assertThat(replication.waits().takeLongest()).doesNotContainKeys(2, 3);
    }

    @Test
    void dropsADemotedFollowerFromIdlePartitionsAndGoesOnTimingIt() {
        var evidence = new SlowBrokers.Evidence(SlowBrokers.Symptom.DISK, 100, 1);
        apply(SlowBrokers.mark(new SlowBrokers.Mark(3, evidence, 0)));
        time.run(100);
        assertThat(inSync()).containsExactly(1, 2);

        append();
        time.run(7);
        fetch(2, BUSY, 1);
        time.run(993);
        assertThat(replication.waits().takeLongest())
                .containsEntry(2, TimeUnit.MILLISECONDS.toNanos(7))
                .containsEntry(3, TimeUnit.SECONDS.toNanos(1));

        time.run(500);
        fetch(3, BUSY, 1);
        assertThat(replication.waits().takeLongest()).isEqualTo(Map.of(3, TimeUnit.MILLISECONDS.toNanos(1_500)));
        assertThat(replication.waits().takeLongest()).isEmpty();
    }

    private void apply(MetadataCommand command) {
        var applied = metadata.submit(command);
        time.run(100);
        assertThat(applied).isCompleted();
    }

    private Partition partition(int index) {
        return Objects.requireNonNull(replicas.partition("t", index));
    }

    private List<Integer> inSync() {
        return partition(BUSY).leaderAndEpoch().image().inSync();
    }

    private TestAppend append() {
        TestAppend append = new TestAppend(PartitionAppend.ACKS_ALL);
        partition(BUSY).append(append);
        FakeLog log = Objects.requireNonNull(store.logs.get(partition(BUSY).id()));
        log.write();
        log.flush();
        return append;
    }

    private void fetch(int brokerId, int index, long offset) {
        long epoch =
                Objects.requireNonNull(metadata.image().brokers().get(brokerId)).epoch();
        var position = new FollowerPosition(0, 0, offset, offset);
        assertThat(replication.fetched(partition(index), brokerId, epoch, position))
                .isEqualTo(Errors.NONE);
    }

    /** Each check reads the end of the log. */
    private long checkedLogsWithin(long ms) {
        store.logs.values().forEach(log -> log.endReads = 0);
        time.run(ms);
        return store.logs.values().stream().filter(log -> log.endReads > 0).count();
    }
}
