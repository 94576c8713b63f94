package io.millrace.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogConfig.Compaction;
import io.millrace.storage.TestStore;
import io.millrace.storage.compact.CompactionStore;
import io.millrace.storage.log.SealedSegments;
import io.millrace.storage.segment.SegmentName;
import io.millrace.storage.sim.SimulatedCrash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas get the same random records, and are compacted at different times. */
@Tag("system")
class CompactedRepairTest {
    private static final LogConfig CONFIG =
            CompactionStore.compacted(600, new Compaction(0, Long.MAX_VALUE, 0.0, 1_000));
    private static final int SEEDS = Integer.getInteger("seeds", 40);

    private final Map<String, String> expected = new TreeMap<>();
    private final List<Replica> replicas = new ArrayList<>();

    private void write(long seed) throws IOException {
        expected.clear();
        replicas.clear();
        replicas.addAll(List.of(new Replica(seed, CONFIG), new Replica(seed, CONFIG)));
        Random random = new Random(seed);
        int[] compactsUntil = {random.nextInt(90), random.nextInt(90)};
        int sequence = 0;
        for (int step = 0; step < 80; step++) {
            String key = "k" + random.nextInt(25);
            String value = "v" + step;
            int kind = random.nextInt(5);
            if (kind < 2) {
                append(Replica.transactional(7, sequence++, key, value));
                append(Batches.keyed(1_000_000, "other" + step % 3, value));
                append(Batches.marker(7, 0, kind == 0, 1_000_000));
                expected.put("other" + step % 3, value);
            } else {
                append(Batches.keyed(1_000_000, key, kind == 2 ? value : null));
            }
            if (kind != 1) {
                expected.compute(key, (_, _) -> kind < 3 ? value : null);
            }
            for (int i = 0; i < 2; i++) {
                if (step < compactsUntil[i] && random.nextInt(5) == 0) {
                    replicas.get(i).pass(Duration.ofSeconds(2));
                    replicas.get(i).compact();
                }
            }
        }
    }

    private void append(ByteBuffer batch) {
        replicas.forEach(replica -> replica.append(batch, 1));
    }

    private static Map<String, String> latestValues(Replica replica) {
        Map<String, String> values = new TreeMap<>();
        for (String line : replica.committed()) {
            String value = line.substring(line.indexOf('=') + 1);
            values.compute(line.substring(0, line.indexOf('=')), (_, _) -> value.equals("null") ? null : value);
        }
        values.remove("filler");
        return values;
    }

    private void assertRight(Replica replica, long seed) {
        assertThat(replica.damage()).as("seed %d", seed).isEmpty();
        assertThat(latestValues(replica)).as("seed %d", seed).isEqualTo(expected);
        for (int i = 0; i < 2; i++) {
            replica.append(Batches.keyed(1_000_000, "filler", "f".repeat(500)), 1);
            replica.pass(Duration.ofSeconds(2));
            replica.compact();
        }
        assertThat(latestValues(replica)).as("seed %d, compacted again", seed).isEqualTo(expected);
    }

    @Test
    void repairNeitherLosesNorRevivesAKey() throws IOException {
        int merges = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            write(seed);
            Replica damaged = replicas.getFirst();
            damaged.flip(new Random(seed).nextInt(100));
            damaged.damage();
            merges += damaged.await(damaged.startRepair(replicas.getLast(), false))
                            .needsMerge()
                    ? 1
                    : 0;
            damaged.repairFrom(replicas.getLast());
            assertRight(damaged, seed);
        }
        assertThat(merges).isGreaterThan(SEEDS / 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void segmentsFromBeforeACompactionReviveNoAbortedRecord(boolean withList) throws IOException {
        replicas.addAll(List.of(new Replica(1, CONFIG), new Replica(2, CONFIG)));
        Replica replica = replicas.getFirst();
        for (int i = 0; i < 20; i++) {
            append(Replica.transactional(7, i, "aborted" + i, "v"));
        }
        replica.checkpoint();
        Map<Path, byte[]> older = replica.sim().disk().contents();
        String newest =
                replica.files(SegmentName.LOG).stream().max(String::compareTo).orElseThrow();
        append(Batches.marker(7, 0, false, 1_000_000));
        for (int i = 0; i < 4; i++) {
            append(Batches.keyed(1_000_000, "k" + i, "v".repeat(400)));
            expected.put("k" + i, "v".repeat(400));
            for (Replica each : replicas) {
                each.pass(Duration.ofSeconds(2));
                each.compact();
            }
        }
        replica.checkpoint();
        assertThat(replica.files(SegmentName.LOG)).doesNotContain(newest);
        replica.sim().restart();
        for (String name : withList ? List.of(newest, SealedSegments.FILE) : List.of(newest)) {
            Path file = Path.of("/a/data/topics/t-0", name);
            replica.sim().disk().replace(file, Objects.requireNonNull(older.get(file)));
        }
        replica.sim().kill();

        if (!replica.damage().isEmpty()) {
            replica.repairFrom(replicas.getLast());
        }
        replica.sim().restart();
        assertRight(replica, 1);
    }

    /** Compaction can leave an empty segment too. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void findsAnEmptiedSegmentWithoutTheListOfSegments(boolean hasRecords) throws IOException {
        Replica replica = new Replica(1, CONFIG);
        for (int i = 0; i < 40; i++) {
            replica.append(Batches.keyed(1_000_000, hasRecords ? "k" + i : "k", "v" + i), 1);
        }
        replica.compact();
        replica.sim().restart();
        Path log = Path.of("/a/data/topics/t-0");
        replica.sim().disk().lose(log.resolve(SealedSegments.FILE));
        Path first = SegmentName.path(log, 0, SegmentName.LOG);
        assertThat(replica.sim().disk().size(first) > 0).isEqualTo(hasRecords);
        replica.sim().disk().replace(first, new byte[0]);
        replica.sim().kill();

        assertThat(replica.damage()).hasSize(hasRecords ? 1 : 0);
    }

    @Test
    void powerFailureDuringAMergeLeavesItToBeRepeated() throws IOException {
        for (long seed = 0; seed < SEEDS; seed++) {
            write(seed);
            Random random = new Random(seed);
            Replica damaged = replicas.getFirst();
            damaged.flip(random.nextInt(100));
            damaged.damage();
            damaged.sim().disk().crashAtChange(1 + random.nextInt(250));
            try {
                var _ = damaged.startRepair(replicas.getLast(), true);
                damaged.sim().runWorkers();
            } catch (SimulatedCrash crash) {
                assertThat(damaged.sim().disk().hasCrashed()).isTrue();
            }
            damaged.sim().losePower();
            damaged.repairFrom(replicas.getLast());
            assertRight(damaged, seed);
        }
    }

    /** A deletion is lost only if no copy of it is left: one replica has removed the tombstone, and it is damaged on the other. */
    @Test
    void twoDamagedReplicasRepairEachOther() throws IOException {
        int repaired = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            write(seed);
            Random random = new Random(seed);
            int first = random.nextInt(2);
            replicas.get(first).flip(random.nextInt(30));
            Replica second = replicas.get(1 - first);
            long offset = 100L + random.nextInt(10);
            List<String> damagedRecords = Batches.committed(
                    TestStore.bytes(second.log().read(offset, 1, second.log().end(), true)), List.of());
            second.flip(offset);
            for (int i = 0; i < 3; i++) {
                replicas.get(i % 2).repairFrom(replicas.get(1 - i % 2));
            }
            for (Replica replica : replicas) {
                if (replica.damage().isEmpty()) {
                    Map<String, String> values = latestValues(replica);
                    values.keySet()
                            .removeIf(key -> !expected.containsKey(key) && damagedRecords.contains(key + "=null"));
                    assertThat(values).as("seed %d", seed).isEqualTo(expected);
                    repaired++;
                }
            }
        }
        assertThat(repaired).isGreaterThan(SEEDS);
    }
}
