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
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
class LogRepairTest {
    private static final LogConfig CONFIG = TestConfigs.segmentBytes(800);

    private static Replica filled(long seed, int batches) throws IOException {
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

    /** Runs of damaged batches that differ between the replicas leave single copied batches between the remains of their damage. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givingUpLosesOnlyTheBatchesThatAreDamagedInAllReplicas(boolean damagesHeaders) throws IOException {
        Random random = new Random(81);
        for (int round = 0; round < 30; round++) {
            List<Replica> replicas = List.of(filled(1, 35), filled(2, 35), filled(3, 35));
            Set<Long> lost = new TreeSet<>(LongStream.range(0, 35).boxed().toList());
            for (Replica each : replicas) {
                long[] offsets = LongStream.range(0, 35)
                        .filter(_ -> random.nextInt(4) > 0)
                        .toArray();
                for (Replica.Place place :
                        LongStream.of(offsets).mapToObj(each::place).toList()) {
                    switch (damagesHeaders ? random.nextInt(4) : 0) {
                        case 0 -> each.sim().disk().flipBit(place.file(), place.position() + place.size() - 1, 3);
                        case 1 ->
                            each.sim()
                                    .disk()
                                    .flipBit(
                                            place.file(),
                                            place.position() + RecordBatchFormat.LENGTH + 3,
                                            random.nextInt(8));
                        case 2 ->
                            each.sim().disk().flipBit(place.file(), place.position() + RecordBatchFormat.MAGIC, 0);
                        default -> each.zero(place);
                    }
                }
                lost.retainAll(LongStream.of(offsets).boxed().toList());
            }

            for (Replica each : replicas) {
                replicas.stream().filter(source -> !source.equals(each)).forEach(each::repairFrom);
                each.sim().losePower();
                each.giveUp(0, 34);

                assertThat(each.committed())
                        .as("round %d", round)
                        .isEqualTo(LongStream.range(0, 35)
                                .filter(offset -> !lost.contains(offset))
                                .mapToObj(i -> "k" + i + "=value" + i)
                                .toList());
            }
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
    void givesUpTheOnlyRecordOfATransactionAndThenItsAbortMarker() throws IOException {
        List<Replica> pair = List.of(new Replica(1, LogConfig.DEFAULTS), new Replica(2, LogConfig.DEFAULTS));
        for (Replica each : pair) {
            each.append(Replica.transactional(7, 0, "aborted", "0"), 1);
            each.append(Batches.keyed(1, "plain", "1"), 1);
            each.append(Batches.marker(7, 0, false), 1);
            each.append(Batches.keyed(1, "plain", "3"), 1);
            each.flip(0, 2);
        }

        assertThat(pair.getFirst().giveUp(0, 2).aborted()).isEmpty();
        pair.getLast().repairFrom(pair.getFirst());

        for (Replica each : pair) {
            assertThat(each.damage()).isEmpty();
            assertThat(each.committed()).containsExactly("plain=1", "plain=3");
        }
    }

    /** c and a are records of a committed and an aborted transaction, C and A their markers, and n is a plain record. */
    private static Replica written(String batches) throws IOException {
        Replica written = new Replica(1, LogConfig.DEFAULTS);
        int sequence = 0;
        for (int offset = 0; offset < batches.length(); offset++) {
            char kind = batches.charAt(offset);
            written.append(
                    switch (kind) {
                        case 'c', 'a' -> Replica.transactional(7, sequence++, "k", String.valueOf(offset));
                        case 'C', 'A' -> Batches.marker(7, 0, kind == 'C');
                        default -> Batches.keyed(1, "k", String.valueOf(offset));
                    },
                    1);
        }
        return written;
    }

    /** The follower derives its transaction index from the batches alone. */
    @ParameterizedTest
    @ValueSource(strings = {"cCaAcCn", "aAcCaAn", "ccCnaaAn", "cCcCaAn"})
    void givingUpAnyBatchesKeepsTheResultsOfAllTransactions(String batches) throws IOException {
        for (int subset = 1; subset < 1 << (batches.length() - 1); subset++) {
            BitSet lost = BitSet.valueOf(new long[] {subset});
            Replica damaged = written(batches);
            damaged.flip(lost.stream().asLongStream().toArray());

            damaged.giveUp(0, batches.length());

            assertThat(followerOf(damaged).committed())
                    .as("without %s", lost)
                    .isEqualTo(IntStream.range(0, batches.length())
                            .filter(offset -> !lost.get(offset) && "cn".indexOf(batches.charAt(offset)) >= 0)
                            .mapToObj(offset -> "k=" + offset)
                            .toList());
        }
    }

    @Test
    void givingUpWritesACommitMarkerThatAPartialRepairHasLeft() throws IOException {
        Replica damaged = written("cCnaAn");
        Replica source = written("cCnaAn");
        damaged.flip(1, 2);
        source.flip(1);
        damaged.repairFrom(source);

        damaged.giveUp(1, 1);

        assertThat(followerOf(damaged).committed()).containsExactly("k=0", "k=2", "k=5");
    }

    /** After a restart, only the headers or the sequence numbers show that the range had no marker. */
    @ParameterizedTest
    @CsvSource({"false, 1, 0 3", "false, 2, 0 1", "true, 1, 0 3"})
    void givingUpRecordsOfACommittedTransactionKeepsTheOthers(boolean zeroes, int first, String visible)
            throws IOException {
        Replica damaged = new Replica(3, LogConfig.DEFAULTS);
        for (int i = 0; i < 4; i++) {
            damaged.append(Replica.transactional(7, i, "k", String.valueOf(i)), 1);
        }
        damaged.append(Batches.marker(7, 0, true), 1);
        loadAcrossDamage(damaged, zeroes, first, first + 1);

        assertThat(damaged.giveUp(first, first + 1).aborted()).isEmpty();

        assertThat(String.join(" ", damaged.committed()).replace("k=", "")).isEqualTo(visible);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givingUpAnAbortMarkerBetweenRecordsOfOneProducerHidesThoseBefore(boolean zeroes) throws IOException {
        Replica damaged = new Replica(3, LogConfig.DEFAULTS);
        damaged.append(Replica.transactional(7, 0, "aborted", "0"), 1);
        damaged.append(Batches.marker(7, 0, false), 1);
        damaged.append(Replica.transactional(7, 1, "lost", "2"), 1);
        damaged.append(Replica.transactional(7, 2, "committed", "3"), 1);
        damaged.append(Batches.marker(7, 0, true), 1);
        loadAcrossDamage(damaged, zeroes, 1, 2);

        assertThat(damaged.giveUp(1, 2).aborted()).containsExactly(new LogRepairs.Offsets(0, 0));

        assertThat(damaged.committed()).containsExactly("committed=3");
    }

    @Test
    void givingUpNamesATransactionThatALaterAbortNowEnds() throws IOException {
        Replica damaged = new Replica(3, LogConfig.DEFAULTS);
        damaged.append(Replica.transactional(7, 0, "committed", "0"), 1);
        damaged.append(Replica.transactional(8, 0, "aborted", "1"), 1);
        damaged.append(Batches.marker(7, 0, true), 1);
        damaged.append(Replica.transactional(7, 1, "aborted", "3"), 1);
        damaged.append(Batches.marker(8, 0, false), 1);
        damaged.append(Batches.marker(7, 0, false), 1);
        loadAcrossDamage(damaged, false, 2);

        assertThat(damaged.giveUp(2, 2).aborted())
                .containsExactlyInAnyOrder(new LogRepairs.Offsets(0, 1), new LogRepairs.Offsets(1, 1));
    }

    private static void loadAcrossDamage(Replica replica, boolean zeroes, long... offsets) throws IOException {
        replica.checkpoint(); // behind it, zeros are an interrupted write
        Path segment = replica.place(0).file();
        if (zeroes) {
            for (Replica.Place place :
                    LongStream.of(offsets).mapToObj(replica::place).toList()) {
                replica.zero(place);
            }
        } else {
            replica.flip(offsets);
        }
        for (String suffix : List.of(".snapshot", ".txnindex")) {
            for (String name : replica.files(suffix)) {
                replica.sim().disk().lose(segment.resolveSibling(name));
            }
        }
        replica.sim().kill();
        assertThat(replica.committed()).isEmpty();
        assertThat(replica.files(".incomplete")).hasSize(1);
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

    private static Replica withTransactions(long seed, boolean firstCommits) throws IOException {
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
    void givesUpOnlyTheNamedDamage() throws IOException {
        replica.flip(11, 12, 30);
        assertThat(replica.giveUp(11, 11).replaced()).isEmpty();
        assertThat(replica.giveUp(11, 12).replaced()).containsExactly(new LogRepairs.Offsets(11, 12));
        assertThat(replica.damage()).containsExactly("30-30");

        replica.repairFrom(intact);
        List<String> expected = new ArrayList<>(intact.committed());
        expected.subList(11, 13).clear();
        assertThat(replica.committed()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"false,false,second=3", "true,false,first=1", "false,true,second=3", "true,true,"})
    void givingUpAMarkerNeverShowsAbortedRecords(boolean firstCommits, boolean restarts, @Nullable String visible)
            throws IOException {
        Replica damaged = withTransactions(1, firstCommits);
        damaged.flip(2);
        if (restarts) {
            damaged.sim().kill();
        }
        damaged.giveUp(2, 2);

        List<String> expected =
                visible == null ? List.of("plain=0", "plain=5") : List.of("plain=0", visible, "plain=5");
        assertThat(damaged.committed()).isEqualTo(expected);
        assertThat(followerOf(damaged).committed()).isEqualTo(expected);
    }

    @Test
    void givingUpLeavesAnOpenTransactionOpen() throws IOException {
        replica.append(Replica.transactional(7, 0, "open", "35"), 3);
        replica.append(Batches.keyed(1, "plain", "36"), 3);
        replica.append(Batches.keyed(1, "plain", "37"), 3);
        replica.flip(36, 37);
        replica.giveUp(36, 37);
        replica.sim().losePower();
        assertThat(replica.damage()).isEmpty();
        assertThat(replica.committed()).isEqualTo(intact.committed());
    }

    /** After a restart, the log knows the transaction only from behind the first damage. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givingUpLeavesATransactionOpenThatBeganBeforeDeletedDamage(boolean restarts) throws IOException {
        Replica damaged = new Replica(3, LogConfig.DEFAULTS);
        damaged.append(Replica.transactional(7, 0, "open", "0"), 1);
        damaged.append(Batches.keyed(1, "plain", "1"), 1);
        damaged.append(Batches.keyed(1, "plain", "2"), 1);
        damaged.append(Replica.transactional(7, 1, "open", "3"), 1);
        for (int offset = 4; offset < 7; offset++) {
            damaged.append(Batches.keyed(1, "plain", String.valueOf(offset)), 1);
        }
        damaged.flip(1, 4, 5);
        damaged.await(damaged.log().advanceStart(2));
        if (restarts) {
            damaged.sim().kill();
        }

        damaged.giveUp(4, 5);
        damaged.append(Batches.marker(7, 0, false), 1);

        assertThat(followerOf(damaged).committed()).containsExactly("plain=2", "plain=6");
    }

    @Test
    void givingUpWritesTheLostMarkerOfATransactionBehindDeletedDamage() throws IOException {
        Replica damaged = new Replica(3, LogConfig.DEFAULTS);
        damaged.append(Replica.transactional(7, 0, "deleted", "0"), 1);
        damaged.append(Batches.marker(7, 0, true), 1);
        damaged.append(Batches.keyed(1, "plain", "2"), 1);
        damaged.append(Replica.transactional(8, 0, "committed", "3"), 1);
        damaged.append(Batches.marker(8, 0, true), 1);
        damaged.append(Batches.keyed(1, "plain", "5"), 1);
        damaged.flip(1, 4);
        damaged.await(damaged.log().advanceStart(2));

        damaged.giveUp(4, 4);

        assertThat(followerOf(damaged).committed()).containsExactly("plain=2", "committed=3", "plain=5");
    }

    @Test
    void givingUpWritesTheLostAbortOfATransactionThatBeganBeforeDeletedDamage() throws IOException {
        Replica damaged = new Replica(3, LogConfig.DEFAULTS);
        damaged.append(Replica.transactional(7, 0, "deleted", "0"), 1);
        damaged.append(Batches.keyed(1, "plain", "1"), 1);
        damaged.append(Batches.keyed(1, "plain", "2"), 1);
        damaged.append(Batches.marker(7, 0, false), 1);
        damaged.append(Batches.keyed(1, "plain", "4"), 1);
        damaged.flip(1, 3);
        damaged.await(damaged.log().advanceStart(2));

        assertThat(damaged.giveUp(3, 3).replaced()).containsExactly(new LogRepairs.Offsets(3, 3));
        assertThat(damaged.committed()).containsExactly("plain=2", "plain=4");
    }

    /** Returns a replica that knows only the batches of another one. */
    private static Replica followerOf(Replica leader) throws IOException {
        Replica follower = new Replica(2, CONFIG);
        CopyParts.checkedBatches(leader.bytes()).forEach(batch -> follower.append(batch, 1));
        return follower;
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
