package io.millrace.storage.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.KeptTopicName;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LocalSegment;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogSnapshot;
import io.millrace.storage.LogSnapshot.EpochStart;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SealedRange;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.Tiering;
import io.millrace.storage.Tiering.EvictionGuard;
import io.millrace.storage.Tiering.RemoteRange;
import io.millrace.storage.inspect.LogInspection;
import io.millrace.storage.inspect.LogItem;
import io.millrace.storage.log.LogState;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.recovery.IncompleteProducers;
import io.millrace.storage.segment.SegmentName;
import io.millrace.storage.sim.SimulatedCrash;
import io.millrace.storage.verification.LogProducer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.OffsetMovedToTieredStorageException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log has the segments 0-1, 2-3, 4-5 and 6. Offsets 0 to 2 have leader epoch 1, the others epoch 2. */
@Tag("system")
class TieredLogTest {
    private static final Path DATA = Path.of("/a/data");
    private static final long IDEMPOTENT = 7;
    private static final long TRANSACTIONAL = 8;

    /** Its whole retention would delete everything at once. */
    private static final LogConfig NOT_TIERED = TestConfigs.retention(160, 0, 0);

    private static final LogConfig TIERED = NOT_TIERED.with(Tiering.withLocalRetention(-1, 1));
    private static final RemoteRange UPLOADED = new RemoteRange(0, 4, 2);

    private long nowMs = 1_000;
    private LogConfig config = TIERED;
    private SimStore sim = store(1);

    TieredLogTest() throws IOException {}

    private SimStore store(long seed) throws IOException {
        SimStore store = new SimStore(seed, () -> Instant.ofEpochMilli(nowMs), DATA.toString(), "/b/data");
        store.restart(settings -> settings.withConfigs(_ -> Optional.of(config)));
        return store;
    }

    private PartitionLog log() {
        return sim.log(0, config);
    }

    private void append(ByteBuffer batch, int epoch) {
        RecordBatchFormat.assign(batch, 0, log().end().offset(), epoch);
        assertThat(sim.append(log(), batch, Origin.REPLICATION)).isInstanceOf(AppendOutcome.Appended.class);
    }

    /** A transaction starts at offset 3 and stays open. */
    private void fill() {
        append(Batches.idempotent(IDEMPOTENT, 0, 0, 100, "0"), 1);
        append(Batches.idempotent(IDEMPOTENT, 0, 1, 300, "1"), 1);
        append(Batches.batch(200, "2"), 1);
        append(Batches.transactionalAt(150, TRANSACTIONAL, 0, "3"), 2);
        List.of("4", "5", "6").forEach(value -> append(Batches.batch(500, value), 2));
        log().committed(7);
    }

    private void configure(LogConfig changed) {
        config = changed;
        log().reconfigure(changed);
        sim.store().tick();
        sim.runWorkers();
    }

    private void sweep() {
        sim.store().applyRetention();
        sim.runWorkers();
    }

    private void fillAndEvict() {
        fill();
        configure(TIERED.with(UPLOADED));
    }

    private <T> T done(CompletableFuture<T> result) {
        sim.runWorkers();
        assertThat(result).isDone();
        return result.join();
    }

    private List<Long> starts() {
        return List.of(log().logStartOffset(), log().localStartOffset());
    }

    private void assertHasStateOfEvictedRecords() {
        assertThat(starts()).containsExactly(0L, 4L);
        assertThat(log().epochAt(2)).contains(1);
        assertThat(log().endOf(1, 2)).contains(new PartitionLog.EpochEnd(1, 3));
        assertThat(log().stableBefore(log().end()).offset()).isEqualTo(3);
        assertThat(done(log().producers()))
                .extracting(LogProducer::producerId)
                .containsExactlyInAnyOrder(IDEMPOTENT, TRANSACTIONAL);
    }

    private List<LogItem.Finding> findings() throws IOException {
        sim.restart();
        List<LogItem.Finding> findings = new ArrayList<>();
        LogInspection.of(DATA, sim.disk()).verify(new LogInspection.CheckOptions(false, true), findings::add);
        return findings;
    }

    @Test
    void keepsTheRecordsFromWhichProducersHaveToBeLoadedAgain() {
        fill();
        LogState state = ((RelocatableLog) log()).current().state();
        state.incompleteProducersFrom(2);

        configure(TIERED.with(UPLOADED));
        assertThat(starts()).containsExactly(0L, 2L);

        state.incompleteProducersFrom(IncompleteProducers.NONE);
        sweep();
        assertThat(starts()).containsExactly(0L, 4L);
    }

    @Test
    void evictsOnlyWhatIsUploadedAndCommitted() {
        fill();
        sweep();
        assertThat(starts()).containsExactly(0L, 0L);

        configure(TIERED.with(new RemoteRange(0, 3, 1)));
        assertThat(starts()).containsExactly(0L, 2L);

        log().committed(5);
        configure(TIERED.with(new RemoteRange(0, 6, 2)));
        assertThat(starts()).containsExactly(0L, 4L);

        log().committed(6);
        configure(config);
        assertThat(starts()).containsExactly(0L, 6L);
    }

    @Test
    void keepsRecordsThatDifferFromTheRemoteOnes() {
        fill();
        configure(TIERED.with(new RemoteRange(0, 4, 3)));
        assertThat(starts()).containsExactly(0L, 0L);
    }

    @Test
    void tellsEvictedOffsetsFromDeletedOnes() {
        fillAndEvict();
        assertThat(done(log().advanceStart(1))).isEqualTo(1);

        assertThatThrownBy(() -> log().read(0, 100, log().end(), true)).isInstanceOf(OffsetOutOfRangeException.class);
        assertThatThrownBy(() -> log().read(1, 100, log().end(), true))
                .isInstanceOf(OffsetMovedToTieredStorageException.class);
        assertThatThrownBy(() -> log().abortedTransactions(3, 7))
                .isInstanceOf(OffsetMovedToTieredStorageException.class);
        assertThat(TestStore.values(log(), 4)).containsExactly("4", "5", "6");
    }

    @Test
    void restartDoesNotRaiseTheLogStart() throws IOException {
        fillAndEvict();
        assertThat(findings()).isEmpty();
        assertHasStateOfEvictedRecords();
        sim.losePower();
        assertHasStateOfEvictedRecords();
        assertThat(done(sim.store().checks().check(log().partition(), 0, Long.MAX_VALUE)))
                .isEmpty();
    }

    @Test
    void outdatedImageDoesNotRaiseTheLogStartForGood() throws IOException {
        fillAndEvict();
        config = NOT_TIERED;
        sim.restart();
        log();
        sim.store().checkpoint();
        config = TIERED.with(UPLOADED);
        sim.restart();
        assertHasStateOfEvictedRecords();
    }

    @Test
    void damagedCheckpointDoesNotRaiseTheLogStart() throws IOException {
        fillAndEvict();
        sim.restart();
        sim.disk().flipBit(DATA.resolve("checkpoint"), 20, 1);
        sim.kill();
        assertHasStateOfEvictedRecords();
    }

    @Test
    void truncationMoveAndUndeletionKeepTheLogStart() throws IOException {
        fillAndEvict();
        done(log().truncate(5));
        assertHasStateOfEvictedRecords();

        done(sim.store()
                .moves()
                .move(log().partition(), config, Path.of("/b/data"))
                .thenApply(_ -> 0));
        sim.store().tick();
        sim.runWorkers();
        assertThat(SimStore.file(log(), 4, SegmentName.LOG).toString()).startsWith("/b/");
        assertHasStateOfEvictedRecords();

        var kept = KeptTopicName.of(SimStore.partition(0).topicId(), 0);
        done(sim.store().kept().rename(SimStore.partition(0), kept).thenApply(_ -> 0));
        sim.losePower();
        done(sim.store().kept().rename(kept, SimStore.partition(0)).thenApply(_ -> 0));
        assertHasStateOfEvictedRecords();

        done(log().truncate(2));
        assertThat(starts()).containsExactly(0L, 2L);
        assertThat(log().latestEpoch()).contains(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void crashAtAnyChangeOfAnEvictionKeepsTheLogStart(boolean losesPower) throws IOException {
        for (int change = 1; ; change++) {
            config = TIERED;
            sim = store(change);
            fill();
            if (!crashes(change, losesPower, () -> configure(TIERED.with(UPLOADED)))) {
                assertThat(change).isGreaterThan(5);
                return;
            }
            log().committed(7);
            configure(config);
            assertHasStateOfEvictedRecords();
        }
    }

    private boolean crashes(int change, boolean losesPower, Runnable action) throws IOException {
        sim.disk().crashAtChange(change);
        try {
            action.run();
        } catch (SimulatedCrash | CompletionException e) {
            assertThat(sim.disk().hasCrashed()).isTrue();
        }
        boolean crashed = sim.disk().hasCrashed();
        sim.startOn(losesPower ? sim.disk().afterPowerFailure() : sim.disk().afterKill());
        return crashed;
    }

    @Test
    void logStartFollowsTheRemoteRangeAndTheEndOfTiering() {
        fillAndEvict();
        configure(TIERED.with(new RemoteRange(2, 4, 2)));
        assertThat(starts()).containsExactly(2L, 4L);
        assertThat(log().deletedOffset()).isEqualTo(2);

        configure(TIERED.with(Tiering.OFF));
        assertThat(starts()).containsExactly(4L, 4L);
        assertThatThrownBy(() -> log().read(3, 100, log().end(), true)).isInstanceOf(OffsetOutOfRangeException.class);

        configure(NOT_TIERED.with(Tiering.withLocalRetention(-1, -1)).with(new RemoteRange(5, 6, 2)));
        assertThat(starts()).containsExactly(5L, 5L);
    }

    @Test
    void gapBehindTheRemoteRangeDoesNotHideTheRemoteRecords() {
        fillAndEvict();
        configure(TIERED.with(new RemoteRange(0, 2, 1)));
        assertThat(starts()).containsExactly(0L, 4L);

        assertThat(done(log().advanceStart(2))).isEqualTo(4);
    }

    @Test
    void closedLogIsEvictedAndRolledByItsLocalRetention() throws IOException {
        fill();
        config = NOT_TIERED.with(Tiering.withLocalRetention(1_000, -1)).with(UPLOADED);
        sim.restart();
        sweep();
        assertThat(sim.store().opened(SimStore.partition(0))).isEmpty();

        nowMs = 1_400;
        sweep();
        assertThat(starts()).containsExactly(0L, 4L);
        assertThat(log().segmentsFrom(0)).extracting(LocalSegment::sealed).containsExactly(true, false);

        nowMs = 1_600;
        sweep();
        assertThat(starts()).containsExactly(0L, 4L);
        assertThat(log().segmentsFrom(0)).extracting(LocalSegment::sealed).containsExactly(true, true);
    }

    @Test
    void describesTheRestOfASealedSegment() throws IOException {
        fill();
        append(Batches.marker(TRANSACTIONAL, 0, false), 2);
        assertThat(log().sealedRange(3, 3)).isEmpty();
        assertThat(log().sealedRange(6, 8)).isEmpty();
        sim.disk().delete(SimStore.file(log(), 4, SegmentName.SNAPSHOT));

        SealedRange range = log().sealedRange(3, 8).orElseThrow();

        assertThat(log().segmentsFrom(3).getFirst())
                .isEqualTo(new LocalSegment(3, 4, range.batches().sizeInBytes(), 200, true));
        assertThat(Batches.values(TestStore.bytes(range.batches()))).containsExactly("3");
        assertThat(range.maxTimestampMs()).isEqualTo(150);
        assertThat(range.aborted()).containsExactly(new AbortedRecords(TRANSACTIONAL, 3, 7, 8));
        assertThat(range.snapshot().epochs()).containsExactly(new EpochStart(1, 0), new EpochStart(2, 3));
        configure(TIERED.with(UPLOADED));
        done(log().restart(range.snapshot()));
        assertHasStateOfEvictedRecords();
    }

    private LogSnapshot snapshot() {
        fill();
        SealedRange range = log().sealedRange(2, 7).orElseThrow();
        range.batches().release();
        config = TIERED.with(UPLOADED);
        return range.snapshot();
    }

    @Test
    void producersContinueAfterARestartAtASnapshot() throws IOException {
        LogSnapshot snapshot = snapshot();
        sim = store(2);
        done(log().restart(snapshot));
        assertThat(findings()).isEmpty();

        assertThat(sim.append(log(), Batches.idempotent(IDEMPOTENT, 0, 3, 1, "gap")))
                .isInstanceOf(AppendOutcome.Refused.class);
        sim.append(log(), Batches.idempotent(IDEMPOTENT, 0, 1, 300, "1"));
        assertThat(log().end().offset()).as("after a duplicate").isEqualTo(4);
        append(Batches.marker(TRANSACTIONAL, 0, false), 2);
        assertThat(log().abortedTransactions(4, 5)).containsExactly(new AbortedRecords(TRANSACTIONAL, 3, 4, 5));
        assertThat(findings()).isEmpty();
    }

    @Test
    void rejectsADamagedSnapshot() {
        fill();
        assertThatThrownBy(() -> done(log().restart(new LogSnapshot(9, List.of(), ByteBuffer.allocate(10)))))
                .hasCauseInstanceOf(CorruptRecordException.class);
        assertThat(log().end().offset()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4, 6})
    void crashAtAnyChangeOfARestartLeavesTheOldLogOrAllOfTheSnapshot(int oldRecords) throws IOException {
        LogSnapshot snapshot = snapshot();
        int oldLogs = 0;
        int run = 2;
        for (boolean crashed = true; crashed; run++) {
            sim = store(run);
            for (int i = 0; i < oldRecords; i++) {
                append(Batches.idempotent(99, 0, i, 1, "x"), 0);
            }
            crashed = crashes(run / 2, run % 2 == 0, () -> done(log().restart(snapshot)));
            if (log().localStartOffset() == 0) {
                assertThat(TestStore.values(log(), 0)).hasSize(oldRecords);
                assertThat(done(log().producers())).allMatch(producer -> producer.producerId() == 99);
                oldLogs++;
            } else {
                assertThat(log().end().offset()).isEqualTo(4);
                assertHasStateOfEvictedRecords();
            }
        }
        assertThat(oldLogs).isBetween(1, run - 10);
    }

    @Test
    void streamsALargeRangeThatIsNotCachedFromTheMiddleOfASegment() throws IOException {
        config = TestConfigs.segmentBytes(6 << 20).with(Tiering.withLocalRetention(-1, -1));
        for (int i = 0; i < 8; i++) {
            append(Batches.sized(nowMs, 1_000_001), 1);
        }
        SealedRange range = log().sealedRange(1, 8).orElseThrow();

        try (InputStream in = range.stream().open()) {
            assertThat(ByteBuffer.wrap(in.readAllBytes())).isEqualTo(TestStore.bytes(range.batches()));
        }
    }

    @Test
    void evictsOnlyWhatTheGuardConfirmsAndAsksAgain() {
        sim.store().guardEvictions((_, _, _) -> 3);
        fillAndEvict();
        assertThat(starts()).containsExactly(0L, 2L);

        sim.store().guardEvictions(EvictionGuard.NONE);
        configure(config);
        assertThat(starts()).containsExactly(0L, 4L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void evictsSegmentWithFutureTimestampByTheAgeOfItsFile(boolean isClosed) throws IOException {
        config = NOT_TIERED.with(Tiering.withLocalRetention(5_000, -1));
        List.of("0", "1", "2").forEach(value -> append(Batches.batch(Long.MAX_VALUE / 2, value), 1));
        log().committed(3);
        configure(config.with(new RemoteRange(0, 2, 1)));
        assertThat(starts()).containsExactly(0L, 0L);

        if (isClosed) {
            sim.restart();
        }
        nowMs += 10_000;
        sweep();
        assertThat(starts()).containsExactly(0L, 2L);
    }
}
