package io.millrace.remote.read;

import static io.millrace.remote.read.TieredLogs.offsets;
import static io.millrace.remote.read.TieredLogs.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.remote.store.FaultyObjectStore.Fault;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.disk.FileDisk;
import io.millrace.storage.sim.SimDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Downloads, read-ahead and the cache, with and without faults. Each segment is one block with two records. */
class DownloadsTest {
    private static final int BATCH_BYTES = 1_000;
    private static final int BLOCK_BYTES = 2 * BATCH_BYTES;

    private final Path directory;
    private final TieredLogs logs;
    private final ManualTier tier;

    DownloadsTest(@TempDir Path directory) {
        this.directory = directory;
        logs = new TieredLogs(directory);
        tier = logs.tier;
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private List<Path> cacheFiles() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(CacheFiles.DIRECTORY))) {
            return files.toList();
        }
    }

    private static PendingDownload download(ReadResult.Waiting waiting) {
        return Objects.requireNonNull(waiting.download());
    }

    @Test
    void readersShareADownloadThatOutlivesThem() throws IOException {
        PartitionLog log = logs.create(1, BATCH_BYTES);
        AtomicInteger woken = new AtomicInteger();
        Runnable gone = () -> woken.addAndGet(10);
        download(logs.waiting(log, 0)).addListener(gone);
        download(logs.waiting(log, 0)).removeListener(gone);
        download(logs.waiting(log, 1)).addListener(woken::incrementAndGet);

        tier.run();

        assertThat(woken).hasValue(1);
        assertThat(offsets((ReadResult.Records) logs.tryRead(log, 0))).containsExactly(0L);
        assertThat(logs.downloads()).isEqualTo(1);
    }

    @Test
    void readsAheadAcrossSegmentsOnlyForSequentialReaders() throws IOException {
        PartitionLog log = logs.create(6, BATCH_BYTES);
        logs.offsets(log, 0);
        logs.read(log, ReadRequest.oneBatch(9, log.end(), true)).slice().release();
        tier.run();
        assertThat(logs.downloads()).isEqualTo(2);

        logs.offsets(log, 1);
        tier.run();

        assertThat(logs.downloads()).isEqualTo(6);
    }

    /** With blocks of 1 MB, the windows have 4 and 16 of them. */
    @Test
    void readAheadGrowsOnlyWhenTheReaderHasToWait() throws IOException {
        PartitionLog log = logs.create(26, 1 << 19);
        for (long offset = 0; offset < 6; offset++) {
            logs.offsets(log, offset);
            tier.run();
        }
        assertThat(logs.downloads()).isBetween(7L, 8L);

        for (long offset = 6; offset < 18; offset++) {
            logs.offsets(log, offset);
        }
        tier.run();

        assertThat(logs.downloads()).isGreaterThan(20);
    }

    @Test
    void moreReadersThanRoomAllFinishAndNoBlockIsDownloadedTwice() throws IOException {
        tier.limit(3 * BLOCK_BYTES, Long.MAX_VALUE);
        List<PartitionLog> partitions = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            partitions.add(logs.create(4, BATCH_BYTES));
        }
        long[] positions = new long[partitions.size()];
        for (int round = 0; round < 100; round++) {
            for (int i = 0; i < positions.length; i++) {
                if (positions[i] < 8
                        && logs.tryRead(partitions.get(i), positions[i]) instanceof ReadResult.Records found) {
                    assertThat(offsets(found)).containsExactly(positions[i]++);
                }
            }
            tier.run();
            assertThat(cacheFiles()).hasSizeLessThanOrEqualTo(3);
        }

        assertThat(positions).containsOnly(8);
        assertThat(logs.downloads()).isEqualTo(8 * 4);
    }

    @Test
    void aStalledClientKeepsItsSliceAndDelaysOthersOnlyForAWhile() throws IOException {
        tier.limit(BLOCK_BYTES, Long.MAX_VALUE);
        PartitionLog log = logs.create(2, BATCH_BYTES);
        ReadResult.Records unsent = logs.read(log, request(log, 0, 1));
        logs.waiting(log, 2);
        tier.run();
        tier.advance(10_000);
        tier.run();
        assertThat(logs.downloads()).isEqualTo(1);

        tier.advance(30_000);

        assertThat(logs.offsets(log, 2)).containsExactly(2L);
        assertThat(offsets(unsent)).containsExactly(0L);
    }

    @Test
    void readsBlocksThatAreLargerThanTheCache() throws IOException {
        tier.limit(100, Long.MAX_VALUE);
        PartitionLog log = logs.create(2, BATCH_BYTES);
        for (long offset = 0; offset < 4; offset++) {
            assertThat(logs.offsets(log, offset)).containsExactly(offset);
        }
        assertThat(cacheFiles()).hasSize(1);
    }

    @Test
    void emptiesTheCacheAtTheStartAndWhenItIsIdle() throws IOException {
        PartitionLog log = logs.create(1, BATCH_BYTES);
        logs.offsets(log, 0);
        tier.advance(16 * 60_000);
        tier.run();
        assertThat(cacheFiles()).isEmpty();

        logs.offsets(log, 0);
        logs.reopen(new FileDisk(), directory);
        tier.run();
        assertThat(cacheFiles()).isEmpty();
    }

    @Test
    void downloadsABlockAgainIfItsFileIsDamagedOrGone() throws IOException {
        PartitionLog log = logs.create(1, BATCH_BYTES);
        logs.offsets(log, 0);
        byte[] bytes = Files.readAllBytes(cacheFiles().getFirst());
        bytes[BATCH_BYTES / 2] ^= 1;
        Files.write(cacheFiles().getFirst(), bytes);
        tier.advance(11_000);
        assertThat(logs.offsets(log, 0)).containsExactly(0L);

        logs.reopen(new FileDisk(), directory);
        logs.waiting(log, 0);
        tier.run();
        Files.delete(cacheFiles().getFirst());
        Files.delete(directory.resolve(CacheFiles.DIRECTORY));
        assertThat(logs.offsets(log, 0)).containsExactly(0L);
    }

    private static SimDisk diskWith(Path... directories) throws IOException {
        SimDisk disk = new SimDisk(() -> 0, new Random(1));
        for (Path each : directories) {
            disk.createDirectories(each);
        }
        return disk;
    }

    @Test
    void shrinksOnAnAlmostFullDiskAndContinuesAfterAFullOne() throws IOException {
        PartitionLog log = logs.create(8, BATCH_BYTES);
        SimDisk disk = diskWith(Path.of("/a/data"));
        logs.reopen(disk, Path.of("/a/data"));
        disk.capacity("a", 100);
        logs.waiting(log, 0);
        tier.run();
        assertThat(logs.waiting(log, 0).failure()).contains("Cannot write to the cache /a/data/remote-cache");
        assertThat(disk.usedBytes("a")).isZero();

        disk.capacity("a", 5 * BATCH_BYTES);
        tier.advance(1_000);
        for (long offset = 0; offset < 16; offset++) {
            assertThat(logs.offsets(log, offset)).containsExactly(offset);
        }
        assertThat(disk.usedBytes("a")).isLessThanOrEqualTo(2 * BLOCK_BYTES);
    }

    @Test
    void movesOnToAnotherLogDirectory() throws IOException {
        PartitionLog log = logs.create(1, BATCH_BYTES);
        SimDisk disk = diskWith(Path.of("/a/data"), Path.of("/c/data"));
        disk.capacity("a", 100);
        logs.reopen(disk, Path.of("/a/data"), Path.of("/c/data"));

        assertThat(logs.offsets(log, 0)).containsExactly(0L);
    }

    @Test
    void quotaDelaysReadsButNotSearches() throws IOException {
        tier.limit(1 << 20, BLOCK_BYTES / 10);
        PartitionLog log = logs.create(3, BATCH_BYTES);
        logs.offsets(log, 0);
        logs.waiting(log, 2);
        tier.run();
        tier.advance(9_000);
        tier.run();
        assertThat(logs.downloads()).isEqualTo(1);

        tier.advance(1_000);
        assertThat(logs.offsets(log, 2)).containsExactly(2L);
        var search = logs.reads.firstAtOrAfter(log, 4, 7, Runnable::run);
        tier.run();
        assertThat(search.resultNow().orElseThrow().offset()).isEqualTo(4);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNAVAILABLE", "CUT_STREAM", "FLIPPED_BYTE", "MISSING_OBJECT"})
    void repeatsAFailedRequestWithoutTellingTheReader(Fault fault) throws IOException {
        PartitionLog log = logs.create(1, BATCH_BYTES);
        tier.run();
        logs.waiting(log, 0);
        do {
            tier.store.failOnce(fault);
        } while (tier.runOne());

        assertThat(tier.store.count(fault)).isEqualTo(2);
        assertThat(offsets((ReadResult.Records) logs.tryRead(log, 0))).containsExactly(0L);
        assertThat(logs.reads.status().failures()).isZero();
    }

    @Test
    void servesLocalAndCachedRecordsDuringAnOutageAndTheRestAfterIt() throws IOException {
        PartitionLog log = logs.create(2, BATCH_BYTES);
        logs.offsets(log, 0);
        tier.store.away(true);
        logs.waiting(log, 2);
        tier.run();

        assertThat(logs.waiting(log, 2).failure()).contains("t1-0", "offset 2", "connection refused");
        assertThat(tier.hasTasks()).as("a retry before the backoff has ended").isFalse();
        assertThat(logs.offsets(log, 0)).containsExactly(0L);
        assertThat(logs.offsets(log, 4)).containsExactly(4L);

        tier.store.heal();
        tier.advance(1_000);
        assertThat(logs.offsets(log, 2)).containsExactly(2L);
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", ".index", ".manifest"})
    void namesAMissingObjectAndContinuesWhenItIsBack(String suffix) throws IOException {
        PartitionLog log = logs.create(1, BATCH_BYTES);
        String key = tier.key(suffix);
        byte[] bytes = tier.bytes(key);
        tier.objects.delete(List.of(key));
        logs.waiting(log, 0);
        tier.run();

        assertThat(logs.waiting(log, 0).failure())
                .contains(key, "is missing", "millrace cluster verify", "put the object back")
                .doesNotContain("delete the records");
        assertThat(logs.reads.status().lastFailure().orElseThrow().message()).contains(key);

        tier.objects.put(key, bytes);
        tier.advance(1_000);
        assertThat(logs.offsets(log, 0)).containsExactly(0L);
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", ".index", ".manifest"})
    void namesADamagedObjectAndContinuesWhenItIsRepaired(String suffix) throws IOException {
        PartitionLog log = logs.create(1, BATCH_BYTES);
        String key = tier.key(suffix);
        tier.flipBit(key);
        logs.waiting(log, 0);
        tier.run();

        assertThatThrownBy(() -> logs.tryRead(log, 0))
                .isInstanceOf(DamagedRemoteRecordsException.class)
                .hasMessageContaining(key);
        assertThat(logs.reads.status().cachedBytes()).isZero();

        tier.flipBit(key);
        tier.advance(30_000);
        assertThat(logs.offsets(log, 0)).containsExactly(0L);
    }
}
