package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.TransactionMarker;
import io.millrace.replication.validation.RecordBatchValidationTest;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.TransactionVerificationState;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class PartitionTest {
    private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 2), 0, "t");
    private static final int BROKER = 1;
    private static final int EPOCH = 5;

    private final FakeLogStore store = new FakeLogStore();
    private final Partition partition =
            new Partition(ID, store, new LeaderAndEpoch(BROKER, image(BROKER, EPOCH)), TopicSettings.DEFAULTS);

    @Test
    void acknowledgesAppendWhenItIsDurable() {
        for (short acks : new short[] {PartitionAppend.ACKS_LEADER, PartitionAppend.ACKS_ALL}) {
            TestAppend append = append(acks);
            assertThat(append.bufferFree).isFalse();
            log().write();
            assertThat(append.bufferFree).isTrue();
            assertThat(append.done()).isFalse();
            log().flush();
            assertThat(append.acknowledged()).isTrue();
        }
    }

    @Test
    void acknowledgesAcksNoneWhenWritten() {
        TestAppend append = append(PartitionAppend.ACKS_NONE);
        log().write();

        assertThat(append.acknowledged()).isTrue();
    }

    @Test
    void acknowledgesAppendsInOrder() {
        List<TestAppend> appends = List.of(
                append(PartitionAppend.ACKS_ALL), append(PartitionAppend.ACKS_ALL), append(PartitionAppend.ACKS_ALL));
        log().write();
        log().write();
        log().flush();
        log().write();

        assertThat(appends).extracting(TestAppend::acknowledged).containsExactly(true, true, false);
        assertThat(appends).extracting(append -> append.baseOffset).containsExactly(0L, 1L, -2L);
    }

    @Test
    void acknowledgesRetryWithOriginalOffsetOnceThatIsDurable() {
        TestAppend first = append(PartitionAppend.ACKS_ALL);
        TestAppend retry = append(PartitionAppend.ACKS_ALL);
        log().write();
        log().duplicate(0);
        assertThat(retry.done()).isFalse();
        log().flush();

        assertThat(first.baseOffset).isEqualTo(retry.baseOffset).isZero();
    }

    @Test
    void reportsErrorOfLogAtOnce() {
        TestAppend append = append(PartitionAppend.ACKS_ALL);
        log().reject(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);

        assertThat(append.error).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void advancesHighWatermarkWhenRecordsAreDurable() {
        append(PartitionAppend.ACKS_ALL);
        log().write();
        assertThat(partition.highWatermark().offset()).isZero();
        log().flush();
        assertThat(partition.highWatermark().offset()).isEqualTo(1);
    }

    @Test
    void queuesAppendsUntilLogIsOpen() {
        store.opensLater = true;
        TestAppend one = append(PartitionAppend.ACKS_ALL);
        TestAppend two = append(PartitionAppend.ACKS_ALL);

        opening().complete(store.log(ID, LogConfig.DEFAULTS));
        log().write();
        log().write();
        log().flush();

        assertThat(one.baseOffset).isZero();
        assertThat(two.baseOffset).isEqualTo(1);
    }

    @Test
    void rejectsAppendWhenLogFailsToOpenAndOpensItAgainForTheNext() {
        store.opensLater = true;
        TestAppend append = append(PartitionAppend.ACKS_ALL);
        opening().completeExceptionally(new org.apache.kafka.common.errors.KafkaStorageException(new IOException()));
        assertThat(append.error).isEqualTo(Errors.KAFKA_STORAGE_ERROR);

        store.opensLater = false;
        TestAppend next = append(PartitionAppend.ACKS_ALL);
        log().write();
        log().flush();
        assertThat(next.acknowledged()).isTrue();
    }

    @Test
    void rejectsAppendWhenNotLeader() {
        partition.update(image(2, EPOCH + 1), TopicSettings.DEFAULTS);

        assertThat(append(PartitionAppend.ACKS_ALL).error).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void failsWaitingAppendsWhenLeadershipIsLost() {
        TestAppend append = append(PartitionAppend.ACKS_ALL);
        log().write();
        partition.update(image(2, EPOCH + 1), TopicSettings.DEFAULTS);

        assertThat(append.error).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void failsWaitingAndLaterAppendsWhenPartitionIsDeleted() {
        TestAppend waiting = append(PartitionAppend.ACKS_ALL);
        TestAppend unwritten = append(PartitionAppend.ACKS_ALL);
        log().write();
        partition.stop(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        log().write();

        assertThat(waiting.error).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(unwritten.error).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void failsWaitingAppendsWhenLogDirectoryFails() {
        TestAppend append = append(PartitionAppend.ACKS_ALL);
        log().write();
        log().listener().failed(new IOException("disk failed"));

        assertThat(append.error).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    }

    @Test
    void rejectsAcksAllWhenInSyncReplicasAreBelowMinimum() {
        TopicSettings two = new TopicSettings(
                LogConfig.DEFAULTS, 2, Long.MAX_VALUE, 0, null, 0, TopicSettings.ANY_DECOMPRESSED_BYTES);
        PartitionImage image = new PartitionImage(List.of(1, 2), List.of(1), BROKER, EPOCH, 0);
        partition.update(image, two);

        assertThat(append(PartitionAppend.ACKS_ALL).error).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(append(PartitionAppend.ACKS_LEADER).done()).isFalse();
    }

    @Test
    void checksLeaderEpochOfRequests() {
        assertThat(partition.check(-1)).isEqualTo(Errors.NONE);
        assertThat(partition.check(EPOCH)).isEqualTo(Errors.NONE);
        assertThat(partition.check(EPOCH - 1)).isEqualTo(Errors.FENCED_LEADER_EPOCH);
        assertThat(partition.check(EPOCH + 1)).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
        partition.update(image(2, EPOCH + 1), TopicSettings.DEFAULTS);
        assertThat(partition.check(EPOCH + 1)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void completesDelayedFetchOnceWhenEnoughBytesAreCommitted() {
        AtomicInteger completions = new AtomicInteger();
        DelayedFetch fetch = delayedFetch(2 * FakeLog.RECORD_BYTES, 0, completions);
        commitRecord();
        assertThat(completions).hasValue(0);
        commitRecord();
        assertThat(completions).hasValue(1);
        commitRecord();
        assertThat(completions).hasValue(1);
        assertThat(fetch.expire()).isFalse();
    }

    @Test
    void countsRecordsCommittedBetweenReadAndWait() {
        open();
        var readLimit = partition.highWatermark();
        commitRecord();
        AtomicInteger completions = new AtomicInteger();
        DelayedFetch fetch = new DelayedFetch(1, 0, 1, completions::incrementAndGet);
        fetch.watch(partition, FetchIsolation.HIGH_WATERMARK, readLimit, 1000);

        assertThat(completions).hasValue(1);
    }

    @Test
    void readCommittedFetchWaitsForEndOfTransaction() {
        AtomicInteger readUncommitted = new AtomicInteger();
        AtomicInteger readCommitted = new AtomicInteger();
        open();
        log().openTransaction(log().end());
        delayFetch(IsolationLevel.READ_UNCOMMITTED, readUncommitted);
        delayFetch(IsolationLevel.READ_COMMITTED, readCommitted);
        commitRecord();
        assertThat(readUncommitted).hasValue(1);
        assertThat(readCommitted).hasValue(0);

        var marker = partition.endTransaction(
                7, (short) 0, new TransactionMarker(true, 0), TransactionVerificationState.NONE);
        log().endTransaction();
        log().write();
        assertThat(marker).isNotDone();
        log().flush();

        assertThat(marker).isCompletedWithValue(Errors.NONE);
        assertThat(readCommitted).hasValue(1);
    }

    private void delayFetch(IsolationLevel isolation, AtomicInteger completions) {
        new DelayedFetch(1, 0, 1, completions::incrementAndGet)
                .watch(partition, FetchIsolation.of(isolation), partition.limit(isolation), 1_000);
    }

    @Test
    void countsNoMoreBytesThanFetchTakesOfPartition() {
        AtomicInteger completions = new AtomicInteger();
        DelayedFetch fetch = new DelayedFetch(150, 0, 1, completions::incrementAndGet);
        open();
        fetch.watch(partition, FetchIsolation.HIGH_WATERMARK, partition.highWatermark(), 120);
        commitRecord();
        commitRecord();
        commitRecord();

        assertThat(completions).hasValue(0);
    }

    @Test
    void doesNotCompleteClosedFetch() {
        AtomicInteger completions = new AtomicInteger();
        delayedFetch(1, 0, completions).close();
        commitRecord();

        assertThat(completions).hasValue(0);
    }

    @Test
    void closingOneDelayedFetchKeepsTheOthers() {
        AtomicInteger[] completions = {new AtomicInteger(), new AtomicInteger(), new AtomicInteger()};
        DelayedFetch[] fetches = {
            delayedFetch(1, 0, completions[0]), delayedFetch(1, 0, completions[1]), delayedFetch(1, 0, completions[2])
        };
        fetches[1].close();
        commitRecord();

        assertThat(completions).extracting(AtomicInteger::get).containsExactly(1, 0, 1);
    }

    @Test
    void completesDelayedFetchesWhenPartitionIsStopped() {
        AtomicInteger completions = new AtomicInteger();
        delayedFetch(1000, 0, completions);
        partition.stop(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(completions).hasValue(1);

        delayedFetch(1000, 0, completions);
        assertThat(completions).hasValue(2);
    }

    @Test
    void appliesNewSettingsToLog() {
        open();
        LogConfig compacted = RecordBatchValidationTest.withCleanup(LogConfig.Cleanup.COMPACT);
        partition.update(image(BROKER, EPOCH), RecordBatchValidationTest.settings(compacted));

        assertThat(log().config()).isEqualTo(compacted);
    }

    private DelayedFetch delayedFetch(int minBytes, long foundBytes, AtomicInteger completions) {
        open();
        DelayedFetch fetch = new DelayedFetch(minBytes, foundBytes, 1, completions::incrementAndGet);
        fetch.watch(partition, FetchIsolation.HIGH_WATERMARK, partition.highWatermark(), Integer.MAX_VALUE);
        return fetch;
    }

    private void open() {
        assertThat(partition.log()).isNotNull();
    }

    private void commitRecord() {
        append(PartitionAppend.ACKS_ALL);
        log().write();
        log().flush();
    }

    private TestAppend append(short acks) {
        TestAppend append = new TestAppend(acks);
        partition.append(append);
        return append;
    }

    private FakeLog log() {
        return store.log(ID, LogConfig.DEFAULTS);
    }

    private CompletableFuture<PartitionLog> opening() {
        return store.opening.values().iterator().next();
    }

    private static PartitionImage image(int leader, int epoch) {
        return new PartitionImage(List.of(1), List.of(1), leader, epoch, epoch);
    }
}
