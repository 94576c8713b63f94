package io.millrace.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches;
import io.millrace.storage.CleanerConfig;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogConfig.Compaction;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.OverlappingTransactions;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.compact.CompactionStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.storage.internals.checkpoint.LeaderEpochCheckpointFile;
import org.apache.kafka.storage.internals.checkpoint.PartitionMetadataFile;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads a log's files with Kafka's own code and with its tool DumpLogSegments. */
@Tag("system")
class KafkaToolsTest {
    private static final int BATCHES = 300;

    @TempDir
    Path data;

    private Path files;

    @BeforeEach
    void writeSomeSegments() {
        LogConfig config = TestConfigs.segmentBytes(20_000);
        try (TestStore store = new TestStore(data)) {
            PartitionLog log = store.log(config);
            for (int i = 0; i < BATCHES; i++) {
                TestStore.append(
                        log,
                        Batches.batch(Compression.lz4().build(), 1_000 + i, "a" + i, "b".repeat(i % 300)),
                        i / 100,
                        Origin.CLIENT);
                TestStore.append(log, Batches.idempotent(4, 0, i, 1_000 + i, "p" + i), i / 100, Origin.CLIENT);
            }
        }
        files = data.resolve("topics/events-0");
    }

    @Test
    void dumpsEveryBatchAndRecord() throws Exception {
        String dump = dump("--deep-iteration", "--print-data-log", "--files", named(".log"));

        assertThat(count(dump, "isvalid: true")).isEqualTo(2 * BATCHES);
        assertThat(count(dump, "isvalid: false")).isZero();
        assertThat(count(dump, "payload: p")).isEqualTo(BATCHES);
        assertThat(count(dump, "payload: a")).isEqualTo(BATCHES);
        assertThat(dump).contains("partitionLeaderEpoch: 2");
    }

    @Test
    void findsNoErrorsInTheIndexes() throws Exception {
        assertThat(list(".index")).hasSizeGreaterThan(1);
        assertThat(Files.size(Path.of(list(".index").getFirst()))).isGreaterThan(8);

        String dump = dump("--files", named(".index") + "," + named(".timeindex"));
        String sanity = dump("--index-sanity-check", "--files", named(".index") + "," + named(".timeindex"));

        assertThat(dump).contains("offset: ").contains("position: ").contains("timestamp: ");
        assertThat(dump.toLowerCase(Locale.ROOT))
                .doesNotContain("mismatch")
                .doesNotContain("out of order")
                .doesNotContain("not found");
        assertThat(count(sanity, "passed sanity check"))
                .isEqualTo(list(".index").size() + list(".timeindex").size());
    }

    @Test
    void dumpsProducerSnapshots() throws Exception {
        String dump = dump("--files", list(".snapshot").getLast());

        assertThat(count(dump, "producerId: 4 producerEpoch: 0")).isEqualTo(5);
    }

    @Test
    void readsLeaderEpochs() throws Exception {
        var checkpoint = new LeaderEpochCheckpointFile(
                files.resolve("leader-epoch-checkpoint").toFile(), null);

        assertThat(checkpoint.read())
                .extracting(entry -> new OffsetAndEpoch(entry.startOffset(), entry.epoch()))
                .containsExactly(new OffsetAndEpoch(0, 0), new OffsetAndEpoch(300, 1), new OffsetAndEpoch(600, 2));
    }

    @Test
    void readsTheTopicId() {
        var metadata =
                new PartitionMetadataFile(files.resolve("partition.metadata").toFile(), null);

        assertThat(metadata.read().topicId()).isEqualTo(TestStore.EVENTS.topicId());
    }

    @Test
    void dumpsCompactedSegments() throws Exception {
        files = data.resolve("compacted/topics/events-0");
        writeAndCompact(data.resolve("compacted"));

        String dump = dump("--deep-iteration", "--print-data-log", "--files", named(".log"));
        String indexes = dump("--files", named(".index") + "," + named(".timeindex"));
        String transactions = dump("--files", named(".txnindex"));

        assertThat(count(dump, "isvalid: true")).isLessThan(BATCHES / 2);
        assertThat(count(dump, "isvalid: false")).isZero();
        for (int key = 0; key < 7; key++) {
            assertThat(count(dump, "key: key " + key + " ")).isBetween(1, 4); // the active segment is not compacted
        }
        assertThat(indexes.toLowerCase(Locale.ROOT))
                .doesNotContain("mismatch")
                .doesNotContain("out of order")
                .doesNotContain("not found");
        assertThat(count(transactions, "producerId: 9")).isEqualTo(1);
    }

    @Test
    void dumpsTransactionsAndTheirMarkers() throws Exception {
        files = data.resolve("transactions/topics/events-0");
        OverlappingTransactions load = new OverlappingTransactions();
        try (TestStore store = new TestStore(data.resolve("transactions"))) {
            PartitionLog log = store.log(TestConfigs.segmentBytes(2_000));
            for (int i = 0; i < BATCHES; i++) {
                load.append(log, 0);
            }
        }

        String dump = dump("--deep-iteration", "--print-data-log", "--files", named(".log"));
        String aborted = dump("--files", named(".txnindex"));
        String indexes = dump("--files", named(".index") + "," + named(".timeindex"));

        assertThat(list(".log")).hasSizeGreaterThan(3);
        assertThat(count(dump, "isvalid: true")).isEqualTo(BATCHES);
        assertThat(count(dump, "isTransactional: true")).isEqualTo(BATCHES);
        assertThat(count(dump, "endTxnMarker: ABORT")).isEqualTo(load.aborted());
        assertThat(count(dump, "endTxnMarker: COMMIT")).isEqualTo(load.committed());
        assertThat(count(dump, "isControl: true")).isEqualTo(load.aborted() + load.committed());
        assertThat(count(aborted, "lastStableOffset: ")).isEqualTo(load.aborted());
        assertThat(indexes.toLowerCase(Locale.ROOT)).doesNotContain("mismatch").doesNotContain("not found");
    }

    /** Aborts a transaction in a segment that is compacted. Of its batches only an empty one remains. */
    private static void writeAndCompact(Path directory) throws Exception {
        LogConfig config = CompactionStore.compacted(4_000, new Compaction(0, Long.MAX_VALUE, 0, 1_000_000));
        try (TestStore store = new TestStore(
                LogStoreConfig.of(directory).withCleaner(new CleanerConfig(1, Double.MAX_VALUE, 1 << 20, 0.9, 1)))) {
            PartitionLog log = store.log(config);
            List<Batches.Keyed> inTransaction = List.of(new Batches.Keyed(0, 1_000, "key 1", "aborted"));
            ByteBuffer batch = Batches.keyedTransactional(Compression.NONE, 9, 0, inTransaction);
            TestStore.append(log, batch);
            TestStore.append(log, Batches.marker(9, 0, false, 1_001), 0, Origin.COORDINATOR);
            for (int i = 0; i < BATCHES; i++) {
                TestStore.append(log, Batches.keyed(2_000 + i, "key " + i % 7, "v".repeat(300)));
            }
            log.committed(log.end().offset());
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> {
                store.store().checkpoint();
                return log.sizeInBytes() < 10_000; // the compacted segments and the active one
            });
        }
    }

    /** Runs the tool in its own process, with the libraries of its release. */
    private static String dump(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                "org.apache.kafka.tools.DumpLogSegments"));
        command.addAll(List.of(arguments));
        Process tool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(tool.waitFor()).as(output).isZero();
        return output;
    }

    private List<String> list(String suffix) throws Exception {
        try (Stream<Path> all = Files.list(files)) {
            return all.map(Path::toString)
                    .filter(name -> name.endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    private String named(String suffix) throws Exception {
        return String.join(",", list(suffix));
    }

    private static int count(String text, String part) {
        return text.split(Pattern.quote(part), -1).length - 1;
    }
}
