package io.millrace.storage.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.OverlappingTransactions;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.inspect.LogInspection.CheckOptions;
import io.millrace.storage.inspect.LogItem.Finding;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damage of every kind is found, and nothing is found where there is none. */
class LogInspectionTest {
    private static final int BATCHES = 120;
    private static final int TRANSACTION_INTERVAL = 2;
    private static final int FLIPS = 400;
    private static final int ENTRY = 34;

    @TempDir
    Path data;

    private Path log;

    private final OverlappingTransactions transactions = new OverlappingTransactions();

    @BeforeEach
    void writeSomeSegments() {
        try (TestStore store = new TestStore(data)) {
            PartitionLog events = store.log(TestConfigs.segmentBytes(10_000));
            for (int i = 0; i < BATCHES; i++) {
                TestStore.append(
                        events,
                        Batches.batch(Compression.lz4().build(), 1_000 + i, "a" + i, "b".repeat(i % 300)),
                        i / 50,
                        Origin.CLIENT);
                TestStore.append(events, Batches.idempotent(4, 0, i, 1_000 + i, "p" + i), i / 50, Origin.CLIENT);
                if (i % TRANSACTION_INTERVAL == 0) {
                    transactions.append(events, i / 50);
                }
            }
        }
        log = data.resolve("topics/events-0");
    }

    @Test
    void findsNothingInAValidLog() throws IOException {
        List<Finding> findings = new ArrayList<>();

        LogInspection.Extent extent = LogInspection.of(data).verify(new CheckOptions(false, true), findings::add);

        assertThat(findings).isEmpty();
        assertThat(extent.batches()).isEqualTo(2 * BATCHES + BATCHES / TRANSACTION_INTERVAL);
        assertThat(extent.segments()).isGreaterThan(2);
    }

    @Test
    void findsEachFlippedBit() throws IOException {
        long seed = Long.getLong("seed", 1);
        Random random = new Random(seed);
        List<Path> files = files();

        for (int i = 0; i < FLIPS; i++) {
            Path file = files.get(random.nextInt(files.size()));
            long bit = random.nextLong(Files.size(file) * 8);
            flip(file, bit);
            assertThat(verify()).as("-Dseed=%s: bit %s of %s", seed, bit, file).isNotEmpty();
            flip(file, bit);
        }

        assertThat(verify()).isEmpty();
    }

    @Test
    void verifiesLogsOfARunningBroker() throws IOException {
        try (TestStore store = new TestStore(data)) {
            TestStore.append(
                    store.log(TestConfigs.segmentBytes(10_000)), Batches.batch(5_000, "more"), 2, Origin.CLIENT);

            assertThat(verify()).isEmpty();
        }
    }

    /** Kafka preallocates the indexes of the active segment with zeros. */
    @Test
    void ignoresPreallocatedIndexSpace() throws IOException {
        Path offsets = last(".index");
        Path times = last(".timeindex");
        Files.write(offsets, new byte[8 * 100], StandardOpenOption.APPEND);
        Files.write(times, new byte[12 * 100], StandardOpenOption.APPEND);
        assertThat(verify()).isEmpty();

        Files.write(offsets, new byte[] {0, 0, 0, 1, 0, 0, 0, 1}, StandardOpenOption.APPEND);
        assertThat(verify()).isNotEmpty().allMatch(finding -> finding.file().equals(offsets));
    }

    private Path last(String suffix) throws IOException {
        return files().stream()
                .filter(file -> file.toString().endsWith(suffix))
                .toList()
                .getLast();
    }

    @Test
    void findsAMissingEntryOfATransactionIndex() throws IOException {
        Path index = transactionIndexes().getFirst();
        byte[] bytes = Files.readAllBytes(index);
        Files.write(index, Arrays.copyOfRange(bytes, 0, bytes.length - ENTRY));

        assertThat(verify())
                .singleElement()
                .returns(index, Finding::file)
                .extracting(Finding::problem)
                .asString()
                .contains("there is no entry for the transaction that ends at offset");
    }

    @Test
    void findsAnEntryWithoutAMarkerInATransactionIndex() throws IOException {
        Path index = transactionIndexes().getFirst();
        byte[] bytes = Files.readAllBytes(index);
        Files.write(
                index,
                ByteBuffer.allocate(bytes.length + ENTRY)
                        .put(bytes, 0, ENTRY)
                        .put(bytes)
                        .array());

        assertThat(verify())
                .singleElement()
                .returns((long) ENTRY, Finding::position)
                .extracting(Finding::problem)
                .asString()
                .contains("no marker is there");
    }

    @Test
    void findsAnIncompleteIndexEntry() throws IOException {
        Files.write(transactionIndexes().getLast(), new byte[5], StandardOpenOption.APPEND);

        assertThat(verify()).extracting(Finding::problem).containsExactly("the file ends within an entry");
    }

    /** Retention has deleted the start of the transactions. */
    @Test
    void acceptsTransactionsThatStartBeforeTheLog() throws IOException {
        for (Path file : files()) {
            if (file.getFileName().toString().startsWith("00000000000000000000.")) {
                Files.delete(file);
            }
        }
        Files.delete(data.resolve("checkpoint"));

        assertThat(transactionIndexes()).isNotEmpty();
        assertThat(verify()).isEmpty();
    }

    private List<Path> transactionIndexes() throws IOException {
        return files().stream()
                .filter(file -> file.toString().endsWith(".txnindex"))
                .toList();
    }

    @Test
    void findsAMissingSegment() throws IOException {
        Path second = files().stream()
                .filter(file -> file.toString().endsWith(".log"))
                .sorted()
                .toList()
                .get(1);
        Files.delete(second);

        assertThat(verify()).anyMatch(finding -> finding.problem().contains("are missing"));
    }

    @Test
    void findsAWrongBatchLength() throws IOException {
        Path last = files().stream()
                .filter(file -> file.toString().endsWith(".log"))
                .sorted()
                .toList()
                .getLast();
        flip(last, 8 * 8 + 7); // the batch now has a length of nearly 16 MB

        assertThat(verify()).anyMatch(finding -> finding.problem().contains("not a complete batch"));
    }

    @Test
    void dumpsEveryBatchAndFile() throws IOException {
        List<LogItem> items = new ArrayList<>();

        LogInspection.of(log).dump(new LogDump.Selection(false, 0, Long.MAX_VALUE), items::add);

        assertThat(items.stream().filter(LogItem.Batch.class::isInstance))
                .hasSize(2 * BATCHES + BATCHES / TRANSACTION_INTERVAL);
        assertThat(items).contains(new LogItem.EpochStart(1, 175), new LogItem.TopicId(TestStore.EVENTS.topicId()));
        assertThat(items).hasAtLeastOneElementOfType(LogItem.OffsetEntry.class);
        assertThat(items).hasAtLeastOneElementOfType(LogItem.TimeEntry.class);
        assertThat(items).hasAtLeastOneElementOfType(LogItem.Producer.class);
        assertThat(items).doesNotHaveAnyElementsOfTypes(Finding.class);
    }

    private List<Finding> verify() throws IOException {
        List<Finding> findings = new ArrayList<>();
        LogInspection.of(data).verify(new CheckOptions(false, false), findings::add);
        return findings;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.list(log)) {
            List<Path> files = new ArrayList<>(all.filter(LogInspectionTest::isNotEmpty)
                    .filter(file -> !file.endsWith("sealed-segments"))
                    .sorted()
                    .toList());
            files.add(data.resolve("checkpoint"));
            return files;
        }
    }

    private static boolean isNotEmpty(Path file) {
        return file.toFile().length() > 0;
    }

    private static void flip(Path file, long bit) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[(int) (bit / 8)] ^= (byte) (1 << bit % 8);
        Files.write(file, bytes);
    }
}
