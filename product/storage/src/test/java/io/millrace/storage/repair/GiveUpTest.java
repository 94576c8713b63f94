package io.millrace.storage.repair;

import static io.millrace.storage.repair.LogRepairTest.CONFIG;
import static io.millrace.storage.repair.LogRepairTest.filled;
import static io.millrace.storage.repair.LogRepairTest.withTransactions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.Batches;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogRepairs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
class GiveUpTest {
    private final Replica intact = filled(1, 35);
    private final Replica replica = filled(2, 35);

    GiveUpTest() throws IOException {}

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
        Replica damaged = written("ccccC");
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

        assertThat(damaged.giveUp(1, 2, true).aborted()).containsExactly(new LogRepairs.Offsets(0, 0));

        assertThat(damaged.committed()).containsExactly("committed=3");
    }

    @Test
    void refusesToAbortATransactionThatMayBeCommittedWithoutConsent() throws IOException {
        Replica damaged = written("cCn");
        loadAcrossDamage(damaged, false, 1);

        assertThatThrownBy(() -> damaged.giveUp(1, 1))
                .hasMessageContainingAll("[0 to 0]", "even if it was committed", "--abort-transactions");

        assertThat(damaged.damage()).hasSize(1);
        assertThat(damaged.giveUp(1, 1, true).aborted()).containsExactly(new LogRepairs.Offsets(0, 0));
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

        assertThat(damaged.giveUp(2, 2, true).aborted())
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
        damaged.giveUp(2, 2, restarts);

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
}
