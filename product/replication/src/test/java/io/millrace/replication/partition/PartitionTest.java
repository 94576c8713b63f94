package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.TransactionMarker;
import io.millrace.replication.validation.RecordBatchValidationTest;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.TransactionVerificationState;
import java.io.IOException;
import java.util.ArrayList;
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
    void reportsGrowthOnce() {
        AtomicInteger completions = new AtomicInteger();
        awaitGrowth(completions);
        assertThat(completions).hasValue(0);
        commitRecord();
        assertThat(completions).hasValue(1);
        commitRecord();
        assertThat(completions).hasValue(1);
    }

    @Test
    void countsRecordsCommittedBetweenReadAndWait() {
        open();
        var readLimit = partition.highWatermark();
        commitRecord();
        AtomicInteger completions = new AtomicInteger();
        new GrowthWatch(partition, completions::incrementAndGet).startBehind(readLimit, FetchIsolation.HIGH_WATERMARK);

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
        new GrowthWatch(partition, completions::incrementAndGet)
                .startBehind(partition.limit(isolation), FetchIsolation.of(isolation));
    }

    @Test
    void countsNoMoreBytesThanFetchTakesOfPartition() {
        open();
        List<Integer> added = watch(FetchIsolation.HIGH_WATERMARK, FakeLog.RECORD_BYTES + 20, true);
        commitRecord();
        commitRecord();
        commitRecord();

        assertThat(added).containsExactly(FakeLog.RECORD_BYTES, 20, 0);
    }

    @Test
    void reportsHighWatermarkToFollowersWithoutBytes() {
        open();
        List<Integer> added = watch(FetchIsolation.LOG_END, 1000, true);
        commitRecord();

        assertThat(added).containsExactly(0);
    }

    @Test
    void dropsAWatchThatDoesNotGoOn() {
        open();
        List<Integer> added = watch(FetchIsolation.HIGH_WATERMARK, 1000, false);
        commitRecord();
        commitRecord();

        assertThat(added).containsExactly(FakeLog.RECORD_BYTES);
    }

    /** Returns the bytes of each reported change. */
    private List<Integer> watch(FetchIsolation isolation, int maxBytes, boolean goesOn) {
        List<Integer> added = new ArrayList<>();
        new PartitionWatch() {
            @Override
            protected boolean changed(int addedBytes) {
                added.add(addedBytes);
                return goesOn;
            }
        }.start(partition, isolation, maxBytes);
        return added;
    }

    @Test
    void stoppingOneWatchKeepsTheOthers() {
        AtomicInteger[] completions = {new AtomicInteger(), new AtomicInteger(), new AtomicInteger()};
        GrowthWatch[] watches = {awaitGrowth(completions[0]), awaitGrowth(completions[1]), awaitGrowth(completions[2])};
        watches[1].stop();
        commitRecord();

        assertThat(completions).extracting(AtomicInteger::get).containsExactly(1, 0, 1);
    }

    @Test
    void watchDoesNotKeepAStoppedPartition() {
        open();
        PartitionWatch watch = new PartitionWatch() {
            @Override
            protected boolean changed(int addedBytes) {
                return true;
            }
        };
        watch.start(partition, FetchIsolation.HIGH_WATERMARK, 1);
        assertThat(watch.watched).isNotNull();

        partition.stop(Errors.UNKNOWN_TOPIC_OR_PARTITION);

        assertThat(watch.watched).isNull();
    }

    @Test
    void endsWaitsWhenPartitionIsStopped() {
        AtomicInteger completions = new AtomicInteger();
        awaitGrowth(completions);
        partition.stop(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(completions).hasValue(1);

        awaitGrowth(completions);
        assertThat(completions).hasValue(2);
    }

    @Test
    void appliesNewSettingsToLog() {
        open();
        LogConfig compacted = RecordBatchValidationTest.withCleanup(LogConfig.Cleanup.COMPACT);
        partition.update(image(BROKER, EPOCH), RecordBatchValidationTest.settings(compacted));

        assertThat(log().config()).isEqualTo(compacted);
    }

    private GrowthWatch awaitGrowth(AtomicInteger completions) {
        open();
        GrowthWatch watch = new GrowthWatch(partition, completions::incrementAndGet);
        watch.startBehind(partition.highWatermark(), FetchIsolation.HIGH_WATERMARK);
        return watch;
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
