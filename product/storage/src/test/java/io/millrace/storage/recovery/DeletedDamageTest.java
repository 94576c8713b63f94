package io.millrace.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.storage.AbortedRecords;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SealedRange;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.producer.ProducerSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Producers are rebuilt from a segment with damage before the log start, which no repair replaces. */
class DeletedDamageTest {
    private static final LogConfig SMALL_SEGMENTS = TestConfigs.segmentBytes(1024);

    @TempDir
    private Path data;

    /** The position behind each batch. Each has one offset. */
    private final List<Integer> ends = new ArrayList<>();

    @Test
    void producerContinuesBehindItsDamagedBatch() throws IOException {
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log();
            send(log, Batches.idempotent(7, 0, 0, 1, "deleted"));
            send(log, Batches.idempotent(7, 0, 1, 1, "damaged"));
            send(log, Batches.idempotent(8, 0, 0, 1, "kept"));
            log.advanceStart(2).join();
        }
        damageAndDeleteSnapshots(1);

        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log();
            assertThat(TestStore.append(log, Batches.idempotent(7, 0, 2, 1, "next")))
                    .isInstanceOf(AppendOutcome.Appended.class);
            assertThat(TestStore.append(log, Batches.idempotent(8, 0, 0, 1, "kept")))
                    .isInstanceOf(AppendOutcome.Duplicate.class);
            assertThat(TestStore.values(log, 2)).containsExactly("kept", "next");
        }
    }

    @Test
    void onlyTransactionsWithRemainingRecordsHoldConsumersBack() throws IOException {
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log();
            send(log, Batches.transactional(7, 0, "its marker is damaged"));
            send(log, Batches.transactional(8, 0, "deleted"));
            end(log, 7);
            send(log, Batches.batch(1, "in no transaction"));
            send(log, Batches.transactional(8, 1, "open"));
            log.advanceStart(3).join();
        }
        damageAndDeleteSnapshots(2);

        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log();
            assertThat(log.hasUnknownTransactions()).isFalse();
            assertThat(log.stableBefore(log.end()).offset()).isEqualTo(4);

            end(log, 8);

            assertThat(log.stableBefore(log.end()).offset()).isEqualTo(6);
            assertThat(log.abortedTransactions(3, 6)).containsExactly(new AbortedRecords(8, 4, 5, 6));
        }
    }

    @Test
    void laterDamageStillMakesTransactionsUnknown() throws IOException {
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log();
            for (int i = 0; i < 5; i++) {
                send(log, Batches.batch(1, "record"));
            }
            log.advanceStart(2).join();
        }
        damageAndDeleteSnapshots(0, 3);

        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log();
            assertThat(log.hasUnknownTransactions()).isTrue();
            assertThat(log.stableBefore(log.end()).offset()).isEqualTo(3);
        }
    }

    @Test
    void uploadGetsTheProducersFromBehindTheDamage() throws IOException {
        fillTwoSegmentsAndDamageAMarker();

        try (TestStore store = new TestStore(data)) {
            SealedRange range = store.log(SMALL_SEGMENTS).sealedRange(2, 4).orElseThrow();
            range.batches().release();

            assertThat(producerIds(range.snapshot().producers())).containsExactly(8L);
        }
    }

    @Test
    void uploadRefusesProducersFromLaterDamage() throws IOException {
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log(SMALL_SEGMENTS);
            send(log, Batches.batch(1, "damaged"));
            send(log, Batches.batch(1, "uploaded"));
            send(log, Batches.sized(1, 1000));
        }
        damageAndDeleteSnapshots(0);

        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log(SMALL_SEGMENTS);
            assertThatThrownBy(() -> log.sealedRange(1, 3))
                    .isInstanceOf(CorruptRecordException.class)
                    .hasMessageContaining("the batch at offset 0");
        }
    }

    @Test
    void deletingTheSegmentSavesNoTransactionWhoseMarkerIsDamaged() throws IOException {
        fillTwoSegmentsAndDamageAMarker();

        try (TestStore store = new TestStore(data)) {
            store.log(SMALL_SEGMENTS).advanceStart(3).join();
        }

        byte[] snapshot = Files.readAllBytes(data.resolve("topics/events-0/00000000000000000003.snapshot"));
        assertThat(producerIds(ByteBuffer.wrap(snapshot))).containsExactly(8L);
    }

    /** The log starts at offset 2, and its second segment at 3. */
    private void fillTwoSegmentsAndDamageAMarker() throws IOException {
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log(SMALL_SEGMENTS);
            send(log, Batches.transactional(7, 0, "its marker is damaged"));
            end(log, 7);
            send(log, Batches.idempotent(8, 0, 0, 1, "kept"));
            send(log, Batches.sized(1, 1000));
            log.advanceStart(2).join();
        }
        damageAndDeleteSnapshots(1);
    }

    private static List<Long> producerIds(ByteBuffer snapshot) {
        return ProducerSnapshot.entries(snapshot).orElseThrow().stream()
                .map(ProducerSnapshot.Entry::producerId)
                .toList();
    }

    private void send(PartitionLog log, ByteBuffer batch) {
        assertThat(TestStore.append(log, batch)).isInstanceOf(AppendOutcome.Appended.class);
        ends.add(log.end().position());
    }

    private void end(PartitionLog log, long producerId) {
        assertThat(TestStore.append(log, Batches.marker(producerId, 0, false), 0, Origin.COORDINATOR))
                .isInstanceOf(AppendOutcome.Appended.class);
        ends.add(log.end().position());
    }

    private void damageAndDeleteSnapshots(int... offsets) throws IOException {
        Path directory = data.resolve("topics/events-0");
        Path segment = directory.resolve("00000000000000000000.log");
        byte[] bytes = Files.readAllBytes(segment);
        for (int offset : offsets) {
            bytes[ends.get(offset) - 1] ^= 1;
        }
        Files.write(segment, bytes);
        try (DirectoryStream<Path> snapshots = Files.newDirectoryStream(directory, "*.snapshot")) {
            for (Path snapshot : snapshots) {
                Files.delete(snapshot);
            }
        }
    }
}
