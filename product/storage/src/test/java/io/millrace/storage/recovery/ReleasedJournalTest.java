package io.millrace.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.LogConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SimStore;
import io.millrace.storage.TestStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens log directories whose last acknowledged records are only in the journal. */
class ReleasedJournalTest {
    private static final int SMALL_RECORDS = 295;

    @TempDir
    private Path data;

    /**
     * The log store of version c39e069 was killed. Partitions 0 and 1 need the journal. Partition 2 was written with direct I/O, as was the
     * journal. All segments end with zeros.
     */
    @Test
    void restoresRecordsThatNeverReachedTheirSegment() throws IOException {
        unpack("/released/c39e069-killed.zip");
        assertThat(Files.readString(data.resolve("topics/t-0/00000000000000000000.log"), StandardCharsets.ISO_8859_1)
                        .contains(word(0, SMALL_RECORDS - 1)))
                .as("the segment has the last record before the replay")
                .isFalse();

        try (TestStore store = new TestStore(data)) {
            assertComplete(store, 0, SMALL_RECORDS, 1_000);
            assertComplete(store, 1, SMALL_RECORDS, 1_000);
            assertComplete(store, 2, 14, 30_000);
        }
    }

    /**
     * The journal has version 3 and several files. Partition 2 was deleted and created again, so its entries are discarded. The log start of
     * partition 3 is only in {@code checkpoint-changes}.
     */
    @Test
    void restoresRecordsFromSeveralFilesAndIgnoresDiscardedOnes() throws IOException {
        unpack("/released/journal-3-killed.zip");
        List<String> all = IntStream.range(0, 8).mapToObj(i -> "record " + i).toList();

        try (TestStore store = new TestStore(data)) {
            assertThat(TestStore.values(open(store, 0), 0)).isEqualTo(all);
            assertThat(TestStore.values(open(store, 1), 0)).isEqualTo(all);
            assertThat(TestStore.values(open(store, 2), 0)).containsExactly("again");
            assertThat(open(store, 3).logStartOffset()).isEqualTo(1);
            assertThat(TestStore.values(open(store, 3), 1)).isEqualTo(all.subList(1, 8));
        }
    }

    private static PartitionLog open(TestStore store, int partition) {
        return store.store()
                .open(SimStore.partition(partition), LogConfig.DEFAULTS)
                .join();
    }

    private static void assertComplete(TestStore store, int partition, int records, int wordsPerRecord) {
        PartitionLog log = open(store, partition);
        assertThat(TestStore.append(log, Batches.batch(1, "new"))).isInstanceOf(AppendOutcome.Appended.class);

        List<String> values = TestStore.values(log, 0);
        assertThat(values.size()).isEqualTo(records + 1);
        for (int offset = 0; offset < records; offset++) {
            assertThat(values.get(offset)).isEqualTo(word(partition, offset).repeat(wordsPerRecord));
        }
        assertThat(values.getLast()).isEqualTo("new");
    }

    private static String word(int partition, int offset) {
        return "%d:%07d,".formatted(partition, offset);
    }

    private void unpack(String archive) throws IOException {
        try (var zip = new ZipInputStream(
                Objects.requireNonNull(ReleasedJournalTest.class.getResourceAsStream(archive), archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = data.resolve(entry.getName());
                Files.createDirectories(Objects.requireNonNull(file.getParent()));
                Files.copy(zip, file);
            }
        }
    }
}
