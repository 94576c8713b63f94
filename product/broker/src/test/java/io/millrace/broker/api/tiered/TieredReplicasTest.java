package io.millrace.broker.api.tiered;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.protocol.TransactionMarker;
import io.millrace.remote.store.FaultyObjectStore;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionAppend;
import io.millrace.replication.partition.RepairState;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogAppend;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SealedRange;
import io.millrace.storage.TransactionVerificationState;
import io.millrace.storage.segment.SegmentName;
import io.millrace.storage.verification.Verification;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each segment of the partition has two records. */
@Tag("system")
class TieredReplicasTest {
    private static final long IDEMPOTENT = 7;
    private static final long TRANSACTIONAL = 8;

    @TempDir
    Path directory;

    private final FaultyObjectStore store = TieredCluster.emptyStore();
    private final List<TieredCluster> clusters = new ArrayList<>();

    private record Result(Errors error, long offset) {}

    private TieredCluster start(boolean evicts, Integer... replicas) throws IOException {
        clusters.add(new TieredCluster(directory.resolve("c" + clusters.size()), store, List.of(replicas), evicts));
        return clusters.getLast();
    }

    @AfterEach
    void stop() {
        clusters.forEach(TieredCluster::close);
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1))
                .until(condition);
    }

    private static SimpleRecord record(String value) {
        return new SimpleRecord(1, value.getBytes(StandardCharsets.UTF_8));
    }

    private static ByteBuffer idempotent(int sequence) {
        return MemoryRecords.withIdempotentRecords(Compression.NONE, IDEMPOTENT, (short) 0, sequence, record("i"))
                .buffer();
    }

    private static ByteBuffer transactional(int sequence) {
        return MemoryRecords.withTransactionalRecords(Compression.NONE, TRANSACTIONAL, (short) 0, sequence, record("t"))
                .buffer();
    }

    private static Result append(Partition partition, ByteBuffer batch, TransactionVerificationState terms) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        partition.append(new PartitionAppend(batch, LogAppend.Origin.CLIENT, PartitionAppend.ACKS_ALL) {
            @Override
            public TransactionVerificationState transaction() {
                return terms;
            }

            @Override
            protected void bufferFree() {
                // The buffer is on the heap.
            }

            @Override
            protected void completed(Errors error, @Nullable String message, long baseOffset, long appendTimeMs) {
                result.complete(new Result(error, baseOffset));
            }
        });
        return result.orTimeout(1, TimeUnit.MINUTES).join();
    }

    private static Result append(Partition partition, ByteBuffer batch) {
        return append(partition, batch, TransactionVerificationState.NONE);
    }

    private static Result append(Partition partition, char value) {
        return append(
                partition,
                MemoryRecords.withRecords(Compression.NONE, record(String.valueOf(value)))
                        .buffer());
    }

    private static void produce(Partition partition, String values) {
        values.chars()
                .forEach(value ->
                        assertThat(append(partition, (char) value).error()).isEqualTo(Errors.NONE));
    }

    private static String localValues(PartitionLog log) {
        StringBuilder values = new StringBuilder();
        for (long next = log.localStartOffset(); next < log.end().offset(); next++) {
            MemoryRecords batch =
                    MemoryRecords.readableRecords(TieredCluster.bytes(log.read(next, 1, log.end(), true)));
            values.append(StandardCharsets.UTF_8.decode(
                    Objects.requireNonNull(batch.records().iterator().next().value())));
        }
        return values.toString();
    }

    private static void reconnectAndAwaitSync(TieredCluster cluster, int broker) {
        cluster.reconnect(broker);
        await(() -> cluster.image().inSync().contains(broker));
    }

    @Test
    void producersContinueOnAReplicaThatCopiedOnlyTheTail() throws IOException {
        TieredCluster cluster = start(false, 0, 1);
        cluster.isolate(1);
        Partition first = cluster.partition(0);
        append(first, idempotent(0));
        append(first, idempotent(1));
        Verification verified = cluster.log(0).verifications().begin(TRANSACTIONAL, (short) 0, 0, false);
        append(first, transactional(0), TransactionVerificationState.verified(Objects.requireNonNull(verified)));
        produce(first, "ab");
        cluster.uploadTo(4);

        reconnectAndAwaitSync(cluster, 1);
        cluster.isolate(0);

        Partition second = cluster.partition(1);
        assertThat(localValues(cluster.log(1))).isEqualTo("b");
        assertThat(cluster.log(1).logStartOffset()).isZero();
        assertThat(second.lastStable(second.highWatermark()).offset()).isEqualTo(2);
        assertThat(append(second, idempotent(1))).isEqualTo(new Result(Errors.NONE, 1));
        assertThat(append(second, idempotent(3)).error()).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(append(second, idempotent(2))).isEqualTo(new Result(Errors.NONE, 5));
        assertThat(append(second, transactional(1))).isEqualTo(new Result(Errors.NONE, 6));
        assertThat(second.endTransaction(
                                TRANSACTIONAL,
                                (short) 0,
                                new TransactionMarker(false, 0),
                                TransactionVerificationState.NONE)
                        .join())
                .isEqualTo(Errors.NONE);
        assertThat(cluster.log(1).abortedTransactions(4, 8))
                .containsExactly(new AbortedRecords(TRANSACTIONAL, 2, 7, 8));
        assertThat(second.lastStable(second.highWatermark()).offset()).isEqualTo(8);
    }

    @Test
    void followerBehindTheLocalStartOfItsLeaderSkipsTheRemoteRecords() throws IOException {
        TieredCluster cluster = start(true, 0, 1, 2);
        produce(cluster.partition(0), "a");
        cluster.isolate(1);
        produce(cluster.partition(0), "bcdefg");
        cluster.uploadTo(4);
        await(() -> cluster.log(0).localStartOffset() == 4 && cluster.log(2).localStartOffset() == 4);
        store.failOnce(FaultyObjectStore.Fault.UNAVAILABLE);

        reconnectAndAwaitSync(cluster, 1);

        assertThat(store.count(FaultyObjectStore.Fault.UNAVAILABLE)).isEqualTo(1);
        assertThat(localValues(cluster.log(1))).isEqualTo("efg");
        assertThat(cluster.log(1).logStartOffset()).isZero();
    }

    @Test
    void followerKeepsItsRecordsIfTheLeaderLacksSomeThatAreNotUploaded() throws IOException {
        TieredCluster cluster = start(false, 0, 1);
        produce(cluster.partition(0), "abcde");
        cluster.uploadTo(2);
        SealedRange lost = cluster.log(0).sealedRange(2, 4).orElseThrow();
        lost.batches().release();
        cluster.log(0).restart(lost.snapshot()).join();

        produce(cluster.partition(0), "efg");

        assertThat(cluster.log(1).deletedOffset()).isZero();
        assertThat(localValues(cluster.log(1))).isEqualTo("abcdefg");
    }

    @Test
    void newReplicaCopiesFromItsLeaderWhileTheStoreIsAway() throws IOException {
        TieredCluster cluster = start(false, 0, 1);
        cluster.isolate(1);
        produce(cluster.partition(0), "abc");
        cluster.uploadTo(2);
        store.away(true);

        reconnectAndAwaitSync(cluster, 1);

        assertThat(localValues(cluster.log(1))).isEqualTo("abc");
    }

    /** @param deposed what the later leader has written before it was deposed: too little, or more than the remote range */
    @ParameterizedTest
    @ValueSource(strings = {"x", "xxxxxx"})
    void uncleanLeaderContinuesBehindTheRemoteRecords(String deposed) throws IOException {
        TieredCluster cluster = start(false, 0, 1);
        produce(cluster.partition(0), "a");
        cluster.isolate(1);
        produce(cluster.partition(0), deposed);
        electUncleanly(cluster, 0, 1);
        await(() -> !cluster.image().recovery().recovering());
        produce(cluster.partition(1), "bcdef");
        cluster.uploadTo(4);
        store.fail(1, FaultyObjectStore.Fault.UNAVAILABLE);

        electUncleanly(cluster, 1, 0);
        await(() -> store.count(FaultyObjectStore.Fault.UNAVAILABLE) > 1);
        Partition leader = cluster.partition(0);
        assertThat(leader.check(-1)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(append(leader, 'y').error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        store.heal();
        await(() -> leader.check(-1) == Errors.NONE);

        assertThat(leader.highWatermark().offset()).isEqualTo(4);
        assertThat(append(leader, 'z')).isEqualTo(new Result(Errors.NONE, 4));
        reconnectAndAwaitSync(cluster, 1);
        assertThat(localValues(cluster.log(1))).isEqualTo("abcdz");
        assertThat(cluster.log(0).logStartOffset()).isZero();
    }

    private static void electUncleanly(TieredCluster cluster, int leader, int next) {
        cluster.isolate(leader);
        cluster.reconnect(next);
        cluster.apply(new MetadataCommand.ElectLeaders(true, null));
        assertThat(cluster.image().leader()).isEqualTo(next);
    }

    @Test
    void followerThatDivergesBeforeItsLocalStartSkipsTheRemoteRecords() throws IOException {
        TieredCluster cluster = start(true, 0, 1);
        append(cluster.partition(0), idempotent(0));
        cluster.isolate(1);
        produce(cluster.partition(0), "xx");
        electUncleanly(cluster, 0, 1);
        produce(cluster.partition(1), "bcdef");
        cluster.uploadTo(4);
        await(() -> cluster.log(0).localStartOffset() == 2);

        reconnectAndAwaitSync(cluster, 0);
        cluster.isolate(1);

        assertThat(localValues(cluster.log(0))).isEqualTo("ef");
        assertThat(append(cluster.partition(0), idempotent(0))).isEqualTo(new Result(Errors.NONE, 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void emptyClusterContinuesBehindInheritedRecords(boolean areDeleted) throws IOException {
        TieredCluster old = start(false, 0);
        old.isolate(0);
        old.reconnect(0);
        produce(old.partition(0), "abcde");
        old.uploadTo(4);
        RemoteLog inherited = areDeleted ? old.pointer().emptied() : old.pointer();
        TieredCluster restored = start(false, 0, 1);
        restored.log(0);

        restored.inherit(inherited);
        await(() -> restored.partition(0).check(-1) == Errors.NONE);

        assertThat(restored.partition(0).highWatermark().offset()).isEqualTo(4);
        assertThat(append(restored.partition(0), 'f')).isEqualTo(new Result(Errors.NONE, 4));
        assertThat(localValues(restored.log(1))).isEqualTo("f");
        assertThat(restored.log(1).logStartOffset()).isEqualTo(inherited.startOffset());
    }

    @Test
    void logThatOnlyTheStoreHasOpenedGetsTheRemoteRange() throws IOException {
        TieredCluster cluster = start(true, 0);
        Partition partition = cluster.partition(0);
        PartitionLog log =
                cluster.logs(0).open(partition.id(), partition.settings().log()).join();

        cluster.inherit(new RemoteLog("", 4, 4, 0, 0, 0, 0, -1, RemoteLog.NONE.oldest()));

        assertThat(partition.logIfOpen()).isNull();
        assertThat(log.config().tiering().remote().endOffset()).isEqualTo(4);
    }

    @Test
    void onlyReplicaIsRepairedFromTheStore() throws IOException {
        TieredCluster cluster = start(false, 0);
        Partition partition = cluster.partition(0);
        produce(partition, "abcde");
        cluster.uploadTo(4);
        Path file = SegmentName.path(directory.resolve("c0/data-0/topics/t-0"), 2, SegmentName.LOG);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 2] ^= 1;
        Files.write(file, bytes);
        store.fail(1, FaultyObjectStore.Fault.FLIPPED_BYTE);

        assertThat(cluster.logs(0).checks().check(partition.id(), 0, 5).join()).hasSize(1);
        await(() -> partition.repairState() == RepairState.WAITING_FOR_REPLICA);
        store.heal();
        await(() -> cluster.log(0).damage().isEmpty());

        assertThat(localValues(cluster.log(0))).isEqualTo("abcde");
    }
}
