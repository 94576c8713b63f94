package io.millrace.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogCopy;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.sim.SimulatedCrash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
class LogRepairTest {
    static final LogConfig CONFIG = TestConfigs.segmentBytes(800);

    static Replica filled(long seed, int batches) throws IOException {
        Replica replica = new Replica(seed, CONFIG);
        for (int i = 0; i < batches; i++) {
            replica.append(Batches.keyed(1_000 + i, "k" + i, "value" + i), 1 + i / 12);
        }
        return replica;
    }

    private final Replica intact = filled(1, 35);
    private final Replica replica = filled(2, 35);

    LogRepairTest() throws IOException {}

    @ParameterizedTest
    @ValueSource(ints = {0, 12, 19, 33, 34})
    void replacesADamagedBatchOfAnySegment(int offset) throws IOException {
        replica.flip(offset);
        assertThat(replica.repairFrom(intact).replaced()).containsExactly(new LogRepairs.Offsets(offset, offset));

        for (Replica each : List.of(replica, intact)) {
            each.append(Batches.keyed(2_000, "later", "value"), 3);
        }
        replica.sim().losePower();
        assertThat(replica.damage()).isEmpty();
        assertThat(replica.bytes()).isEqualTo(intact.bytes());
        assertThat(replica.log()
                        .firstAtOrAfter(1_000 + offset, 35)
                        .orElseThrow()
                        .offset())
                .isEqualTo(offset);
    }

    @Test
    void replacesABatchWithAnyByteOfItsHeaderDamaged() throws IOException {
        for (int at = 0; at < RecordBatchFormat.HEADER_SIZE; at++) {
            Replica.Place place = replica.place(14);
            replica.sim().disk().flipBit(place.file(), place.position() + at, at % 7);
            assertThat(replica.repairFrom(intact).replaced()).as("byte %d", at).isNotEmpty();
            assertThat(replica.bytes()).as("byte %d", at).isEqualTo(intact.bytes());
        }
    }

    @Test
    void repairChangesTheHistoryOfTheLog() throws IOException {
        replica.flip(14);
        Object history = replica.log().history();

        assertThat(replica.repairFrom(intact).replaced()).isNotEmpty();
        assertThat(replica.log().history()).isNotEqualTo(history);
    }

    @Test
    void replacesUnreadableSectorsAlsoAfterARestart() throws IOException {
        replica.checkpoint();
        replica.sim().disk().makeUnreadable(replica.place(14).file(), 600);
        replica.sim().losePower();
        assertThat(replica.repairFrom(intact).replaced()).isNotEmpty();
        assertThat(replica.bytes()).isEqualTo(intact.bytes());
    }

    @Test
    void replicasWithOverlappingDamageLoseNothing() throws IOException {
        Replica second = filled(3, 35);
        Replica third = filled(4, 35);
        replica.flip(13, 14, 15, 16);
        second.flip(15, 16, 17);
        third.flip(12, 13, 14);

        assertThat(replica.repairFrom(second).replaced()).containsExactly(new LogRepairs.Offsets(13, 14));
        replica.sim().losePower();
        assertThat(replica.damage()).containsExactly("15-16");
        replica.repairFrom(third);
        second.repairFrom(third);
        third.repairFrom(replica);
        for (Replica each : List.of(replica, second, third)) {
            assertThat(each.bytes()).isEqualTo(intact.bytes());
        }
    }

    /** The offset of batch 14 becomes 15, and that of batch 15 becomes 14. */
    @ParameterizedTest
    @CsvSource({"14, 13, 15", "15, 13, 14", "14, 12, 13"})
    void replacesABatchWithAChangedOffsetBesideOtherDamage(int changed, int first, int second) throws IOException {
        Replica.Place place = replica.place(changed);
        replica.flip(first, second);
        replica.sim().disk().flipBit(place.file(), place.position() + Long.BYTES - 1, 0);

        replica.repairFrom(intact);

        assertThat(replica.bytes()).isEqualTo(intact.bytes());
    }

    @ParameterizedTest
    @CsvSource({"0, 8", "3, 8", "0, 4", "3, 4", "0, 16"})
    void replacesABatchWithARaisedOffsetBeforeADamagedHeader(int bit, int damagedByte) throws IOException {
        List<Replica> pair = List.of(new Replica(1, LogConfig.DEFAULTS), new Replica(2, LogConfig.DEFAULTS));
        for (Replica each : pair) {
            IntStream.range(0, 20).forEach(i -> each.append(Batches.batch(1, "first" + i, "second" + i), 1));
        }
        Replica damaged = pair.getFirst();
        Replica.Place raised = damaged.place(4);
        damaged.sim().disk().flipBit(raised.file(), raised.position() + Long.BYTES - 1, bit);
        damaged.sim().disk().flipBit(raised.file(), raised.position() + raised.size() + damagedByte, 2);

        assertThat(damaged.repairFrom(pair.getLast()).replaced()).containsExactly(new LogRepairs.Offsets(4, 7));
        assertThat(damaged.bytes()).isEqualTo(pair.getLast().bytes());
    }

    @Test
    void keepsABatchWhoseOffsetTheDamagedOneBeforeItConfirms() throws IOException {
        Replica.Place lowered = replica.place(15);
        replica.flip(13);
        replica.sim().disk().flipBit(lowered.file(), lowered.position() + Long.BYTES - 1, 0);

        assertThat(replica.damage()).containsExactly("13-13", "15-15");
    }

    @Test
    void copiesFromALaggingReplicaButNotFromADivergedOne() throws IOException {
        Replica diverged = filled(3, 12);
        diverged.append(Batches.keyed(1, "lost", "value"), 1);
        diverged.append(Batches.keyed(1, "lost", "value"), 1);
        replica.flip(12);

        assertThat(replica.repairFrom(diverged).replaced()).isEmpty();
        assertThat(replica.repairFrom(filled(4, 12)).replaced()).isEmpty();
        assertThat(replica.files(".damaged")).isEmpty();
        replica.repairFrom(filled(5, 13));
        assertThat(replica.bytes()).isEqualTo(intact.bytes());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void crashAtAnyChangeLeavesTheDamageOrTheRepair(boolean losesPower) throws IOException {
        boolean crashed = true;
        for (int change = 1; crashed; change++) {
            Replica crashing = filled(change, 35);
            crashing.flip(32);
            crashing.damage();
            crashing.sim().disk().crashAtChange(change);
            try {
                var _ = crashing.startRepair(intact, false);
                crashing.sim().runWorkers();
            } catch (SimulatedCrash expected) {
                assertThat(crashing.sim().disk().hasCrashed()).isTrue();
            }
            crashed = crashing.sim().disk().hasCrashed();
            crashing.sim()
                    .startOn(
                            losesPower
                                    ? crashing.sim().disk().afterPowerFailure()
                                    : crashing.sim().disk().afterKill());
            crashing.repairFrom(intact);
            assertThat(crashing.bytes()).as("crash at change %d", change).isEqualTo(intact.bytes());
            assertThat(crashing.log().stableBefore(crashing.log().end()).offset())
                    .isEqualTo(35);
        }
    }

    @Test
    void truncationDuringARepairWins() throws IOException {
        replica.flip(14);
        replica.damage();
        List<Runnable> answers = new ArrayList<>();
        var repair = replica.sim()
                .store()
                .repairs()
                .repair(
                        Replica.ID,
                        (from, to) -> {
                            CompletableFuture<LogCopy> answer = new CompletableFuture<>();
                            answers.add(() -> answer.complete(
                                    intact.await(intact.sim().store().repairs().copy(Replica.ID, from, to))));
                            return answer;
                        },
                        false);
        while (replica.files(".cleaned").isEmpty()) {
            answers.removeFirst().run();
            replica.sim().runWorkers();
        }
        replica.await(replica.log().truncate(17));
        answers.removeFirst().run();
        replica.sim().runWorkers();

        assertThat(repair).isCompletedExceptionally();
        replica.repairFrom(intact);
        assertThat(replica.bytes()).isEqualTo(filled(3, 17).bytes());
    }

    @Test
    void keepsThreeDamagedFilesForAWeek() throws IOException {
        for (int i = 0; i < 4; i++) {
            replica.flip(14);
            replica.repairFrom(intact);
            replica.pass(Duration.ofDays(1));
        }
        assertThat(replica.files(".damaged")).hasSize(3);

        replica.pass(Duration.ofDays(4));
        assertThat(replica.files(".damaged")).hasSize(2);
        replica.sim().restart();
        replica.log();
        replica.pass(Duration.ofDays(2));
        assertThat(replica.files(".damaged")).isEmpty();
    }

    @Test
    void recoveryKeepsTheRecordsBehindDamage() throws IOException {
        for (int offset : List.of(3, 9, 12, 31)) {
            for (int at = 0; at < RecordBatchFormat.HEADER_SIZE; at += 4) {
                Replica killed = filled(at, 35);
                Replica.Place place = killed.place(offset);
                killed.sim().disk().flipBit(place.file(), place.position() + at + 3, 4);
                killed.sim().kill();

                assertThat(killed.log().end().offset())
                        .as("offset %d, byte %d", offset, at + 3)
                        .isEqualTo(35);
                killed.repairFrom(intact);
                assertThat(killed.bytes())
                        .as("offset %d, byte %d", offset, at + 3)
                        .isEqualTo(intact.bytes());
                assertThat(killed.log().epochAt(12)).contains(2);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {RecordBatchFormat.BASE_OFFSET + 6, RecordBatchFormat.LENGTH + 1, RecordBatchFormat.MAGIC})
    void truncationKeepsTheRecordsBehindUnknownDamage(int at) throws IOException {
        Replica.Place place = replica.place(13);
        replica.sim().disk().flipBit(place.file(), place.position() + at, 0);
        assertThat(replica.await(replica.log().truncate(17)).offset()).isEqualTo(17);
        replica.repairFrom(intact);
        assertThat(replica.bytes()).isEqualTo(filled(3, 17).bytes());
    }

    static Replica withTransactions(long seed, boolean firstCommits) throws IOException {
        Replica replica = new Replica(seed, TestConfigs.segmentBytes(10_000));
        replica.append(Batches.keyed(1, "plain", "0"), 1);
        replica.append(Replica.transactional(7, 0, "first", "1"), 1);
        replica.append(Batches.marker(7, 0, firstCommits, 1), 1);
        replica.append(Replica.transactional(7, 1, "second", "3"), 1);
        replica.append(Batches.marker(7, 0, !firstCommits, 1), 1);
        replica.append(Batches.keyed(1, "plain", "5"), 1);
        return replica;
    }

    @Test
    void abortMarkerThatWasDamagedAtStartupNeverShowsItsRecords() throws IOException {
        Replica damaged = withTransactions(1, false);
        damaged.flip(2);
        damaged.sim().kill();
        assertThat(damaged.committed()).containsExactly("plain=0");
        damaged.checkpoint();

        damaged.await(damaged.startRepair(withTransactions(2, false), false));
        assertThat(damaged.committed()).containsExactly("plain=0");
        damaged.checkpoint();
        damaged.sim().losePower();
        assertThat(damaged.committed()).containsExactly("plain=0", "second=3", "plain=5");
        assertThat(damaged.files(".incomplete")).isEmpty();
    }

    @Test
    void retryOfADamagedBatchIsNoDuplicateAfterTheRepair() throws IOException {
        for (Replica each : List.of(replica, intact)) {
            each.append(Batches.idempotent(9, 0, 0, 1, "once"), 3);
            each.append(Batches.keyed(1, "later", "value"), 3);
        }
        replica.flip(35);
        replica.sim().kill();

        assertThat(replica.sim().append(replica.log(), Batches.idempotent(9, 0, 0, 1, "once")))
                .isInstanceOf(AppendOutcome.Refused.class);
        replica.repairFrom(intact);
        assertThat(replica.sim().append(replica.log(), Batches.idempotent(9, 0, 0, 1, "once")))
                .isInstanceOf(AppendOutcome.Duplicate.class);
    }

    @Test
    void keepsTheOriginalFileUntilTheRepairIsComplete() throws IOException {
        Path original = replica.place(13).file();
        replica.flip(12, 13, 14, 15, 16);
        ByteBuffer bytes = CheckedFile.readAll(replica.sim().disk(), original);
        for (int end = 13; end <= 16; end++) {
            assertThat(replica.repairFrom(filled(end, end)).replaced()).isNotEmpty();
            replica.sim().restart();
            replica.log();
            replica.pass(Duration.ofDays(8));
        }
        replica.repairFrom(intact);
        assertThat(replica.files(".damaged")).hasSize(1);
        assertThat(CheckedFile.readAll(
                        replica.sim().disk(),
                        original.resolveSibling(replica.files(".damaged").getFirst())))
                .isEqualTo(bytes);

        replica.pass(Duration.ofDays(8));
        assertThat(replica.files(".damaged")).isEmpty();
    }
}
