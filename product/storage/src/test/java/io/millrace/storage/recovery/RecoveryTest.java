package io.millrace.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.UnknownTopicName;
import io.millrace.storage.Batches;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogDamage;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.log.SealedSegments;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovers logs whose files were changed after a clean stop, most of them without a checkpoint. */
class RecoveryTest {
    private static final int BATCHES = 200;
    private static final LogConfig CONFIG = TestConfigs.segmentBytes(8_000);

    @TempDir
    Path data;

    private final List<String> written = new ArrayList<>();
    private Path files;

    @BeforeEach
    void writeSomeSegments() throws Exception {
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log(CONFIG);
            for (int i = 0; i < BATCHES; i++) {
                written.add("value " + i + " " + "x".repeat(100));
                TestStore.append(log, Batches.batch(1_000 + i, written.getLast()));
            }
        }
        files = data.resolve("topics/events-0");
        assertThat(bases()).hasSizeGreaterThan(3);
    }

    private List<Long> bases() throws IOException {
        try (var all = Files.list(files)) {
            return all.flatMap(
                            file -> SegmentName.offsetOf(String.valueOf(file.getFileName()), SegmentName.LOG).stream()
                                    .boxed())
                    .sorted()
                    .toList();
        }
    }

    private Path file(long base, String suffix) {
        return SegmentName.path(files, base, suffix);
    }

    private void deleteCheckpoint() throws IOException {
        Files.delete(data.resolve("checkpoint"));
    }

    private void assertLogHas(List<String> values) {
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log(CONFIG);
            assertThat(log.end().offset()).isEqualTo(values.size());
            assertThat(log.durableEnd()).isEqualTo(log.end());
            assertThat(TestStore.values(log, 0)).isEqualTo(values);
            for (int i = 0; i < values.size(); i += 13) {
                assertThat(TestStore.read(log, i).getFirst().value()).isEqualTo(values.get(i));
                assertThat(log.firstAtOrAfter(1_000 + i, values.size()))
                        .contains(new PartitionLog.TimestampedOffset(1_000 + i, i, 0));
            }
            TestStore.append(log, Batches.batch(9_000, "continued"));
            assertThat(TestStore.values(log, values.size())).containsExactly("continued");
        }
    }

    @Test
    void keepsAllRecordsWithoutACheckpoint() throws Exception {
        deleteCheckpoint();
        assertLogHas(written);
    }

    @Test
    void ignoresADamagedCheckpoint() throws Exception {
        Files.write(data.resolve("checkpoint"), new byte[] {1, 2, 3});
        assertLogHas(written);
    }

    /** A crash can leave the old checkpoint after a topic was deleted and created again. */
    @Test
    void ignoresTheCheckpointEntryOfADeletedLogWithTheSameName() throws Exception {
        byte[] old = Files.readAllBytes(data.resolve("checkpoint"));
        TopicIdPartition successor = new TopicIdPartition(new Uuid(8, 8), 0, "events");
        try (TestStore store = new TestStore(data)) {
            store.store().delete(TestStore.EVENTS).join();
            PartitionLog log = store.store().open(successor, CONFIG).join();
            for (int i = 0; i < 5; i++) {
                TestStore.append(log, Batches.batch(1_000 + i, "value " + i));
            }
        }
        Files.write(data.resolve("checkpoint"), old);
        Path log = file(0, SegmentName.LOG);
        byte[] bytes = Files.readAllBytes(log);
        bytes[bytes.length / 2] ^= 1;
        Files.write(log, bytes);

        try (TestStore store = new TestStore(data)) {
            PartitionLog again = store.store().open(successor, CONFIG).join();
            assertThat(again.damage()).extracting(LogDamage::firstOffset).containsExactly(2L);
            assertThat(again.logStartOffset()).isZero();
            assertThat(TestStore.values(again, 3)).containsExactly("value 3", "value 4");
        }
    }

    @Test
    void truncatesATornBatch() throws Exception {
        Path log = file(bases().getLast(), SegmentName.LOG);
        try (FileChannel channel = FileChannel.open(log, StandardOpenOption.WRITE)) {
            channel.truncate(channel.size() - 7);
        }
        assertLogHas(written.subList(0, BATCHES - 1));
    }

    @Test
    void truncatesZerosBehindTheEnd() throws Exception {
        Files.write(file(bases().getLast(), SegmentName.LOG), new byte[5_000], StandardOpenOption.APPEND);
        assertLogHas(written);
    }

    @Test
    void truncatesGarbageBehindTheEnd() throws Exception {
        byte[] garbage = new byte[3_000];
        new Random(5).nextBytes(garbage);
        Files.write(file(bases().getLast(), SegmentName.LOG), garbage, StandardOpenOption.APPEND);
        assertLogHas(written);
    }

    @Test
    void truncatesAtALostSectorBehindTheRecoveryPoint() throws Exception {
        deleteCheckpoint();
        long base = bases().getLast();
        Path log = file(base, SegmentName.LOG);
        byte[] bytes = Files.readAllBytes(log);
        int size = ByteBuffer.wrap(bytes).getInt(8) + 12;
        Arrays.fill(bytes, size + size / 2, Math.ceilDiv(2 * size, 512) * 512, (byte) 0);
        Files.write(log, bytes);

        assertLogHas(written.subList(0, (int) base + 1));
    }

    @Test
    void putsSegmentsBehindAnInterruptedWriteAside() throws Exception {
        Files.delete(files.resolve(SealedSegments.FILE));
        deleteCheckpoint();
        List<Long> bases = bases();
        try (FileChannel channel = FileChannel.open(file(bases.get(1), SegmentName.LOG), StandardOpenOption.WRITE)) {
            channel.truncate(channel.size() - 1);
        }
        assertLogHas(written.subList(0, (int) (bases.get(2) - 1)));
        assertThat(bases()).hasSize(2);
        assertThat(files.resolve("../../returned")).isDirectoryRecursivelyContaining("glob:**.damaged");
    }

    @Test
    void keepsAnEmptyNewSegment() throws Exception {
        Files.createFile(file(BATCHES, SegmentName.LOG));
        assertLogHas(written);
    }

    @Test
    void deletesASegmentBehindAGap() throws Exception {
        Files.createFile(file(BATCHES + 50, SegmentName.LOG));
        assertLogHas(written);
    }

    @Test
    void rebuildsLostIndexes() throws Exception {
        for (long base : bases()) {
            Files.deleteIfExists(file(base, SegmentName.OFFSET_INDEX));
            Files.deleteIfExists(file(base, SegmentName.TIME_INDEX));
        }
        assertLogHas(written);
        assertThat(file(bases().getFirst(), SegmentName.OFFSET_INDEX)).isNotEmptyFile();
    }

    @Test
    void rebuildsIndexesFullOfGarbage() throws Exception {
        for (long base : bases()) {
            byte[] garbage = new byte[160];
            new Random(base).nextBytes(garbage);
            for (int at = 0; at < garbage.length; at += 8) {
                garbage[at] &= 0x7f;
                garbage[at + 4] &= 0x7f;
            }
            Files.write(file(base, SegmentName.OFFSET_INDEX), garbage);
        }
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log(CONFIG);
            for (int i = 0; i < BATCHES; i += 7) {
                assertThat(TestStore.read(log, i).getFirst().value()).isEqualTo(written.get(i));
            }
        }
    }

    @Test
    void deletesIndexesWithoutASegmentAndDeletedFiles() throws Exception {
        Path orphan = Files.createFile(file(77, SegmentName.OFFSET_INDEX));
        Path deleted = Files.createFile(file(0, SegmentName.LOG + SegmentName.DELETED));
        Path directory = Files.createDirectories(data.resolve("topics/old-0.123-delete"));
        Files.createFile(directory.resolve("x.log"));

        assertLogHas(written);

        assertThat(orphan).doesNotExist();
        assertThat(deleted).doesNotExist();
        assertThat(directory).doesNotExist();
    }

    @Test
    void recoversSnapshotsAndEpochsFromTheBatches() throws Exception {
        deleteCheckpoint();
        Files.delete(files.resolve("leader-epoch-checkpoint"));
        try (var all = Files.list(files)) {
            for (Path file :
                    all.filter(f -> f.toString().endsWith(SegmentName.SNAPSHOT)).toList()) {
                Files.delete(file);
            }
        }
        try (TestStore store = new TestStore(data)) {
            assertThat(store.log(CONFIG).epochAt(BATCHES - 1)).contains(0);
        }
        assertLogHas(written);
    }

    @Test
    void keepsALogWithoutATopicIdAsUnknown() throws Exception {
        deleteCheckpoint();
        Files.delete(files.resolve("partition.metadata"));
        try (TestStore store = new TestStore(data)) {
            assertThat(store.store().stored()).singleElement().matches(log -> UnknownTopicName.matches(log.topic()));
            assertThat(store.log(CONFIG).end().offset()).isZero();
            TestStore.append(store.log(CONFIG), Batches.batch(1, "new"));
            assertThat(TestStore.values(store.log(CONFIG), 0)).containsExactly("new");
        }
    }

    /** A power failure during their deletion can bring some of their files back. */
    @Test
    void ignoresIncompleteSegmentsBeforeTheLogStart() throws IOException {
        SimStore sim = new SimStore("/a");
        LogConfig oneBatchEach = TestConfigs.segmentBytes(200);
        PartitionLog log = sim.log(0, oneBatchEach);
        for (int i = 0; i < 5; i++) {
            sim.append(log, Batches.batch(1, "x".repeat(100)));
        }
        Path first = SimStore.file(log, 0, SegmentName.LOG);
        ByteBuffer bytes = CheckedFile.readAll(sim.disk(), first);
        var _ = log.advanceStart(3);
        sim.runWorkers();
        assertThat(sim.disk().exists(first)).isFalse();
        try (FileChannel back = sim.disk().openToWrite(first)) {
            back.write(bytes);
        }
        sim.kill();
        assertThat(sim.log(0, oneBatchEach).end().offset()).isEqualTo(5);
    }
}
