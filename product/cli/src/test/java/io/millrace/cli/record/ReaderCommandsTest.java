package io.millrace.cli.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.cli.command.ExitCode;
import io.millrace.cli.migration.LocalCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code consume}, {@code replay}, {@code produce} and {@code sql} give exactly the selected, committed records, or fail. */
@Tag("system")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReaderCommandsTest {
    private static final String FEBRUARY = " --from 2026-02-01 --to 2026-03-01";

    private static final String JAVA = " --partitioner murmur2";

    private Path directory;
    private LocalCluster cluster;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        directory = data;
        cluster = new LocalCluster(
                data.resolve("broker"),
                Map.of("durability", "memory", "num.partitions", "1", "group.initial.rebalance.delay.ms", "0"));
        cluster.run("topic create visits --config retention.ms=-1");
        try (var producer = cluster.producer(Map.of())) {
            for (String day : List.of("02-05", "03-05", "01-10", "02-10", "04-01")) {
                long ms = Instant.parse("2026-" + day + "T10:00:00Z").toEpochMilli();
                producer.send(new ProducerRecord<>("visits", 0, ms, "k", day)).get();
            }
        }
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private Path file(String content) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "input", ""), content);
    }

    private List<String> lines(String command) {
        return cluster.run(command).lines().toList();
    }

    @Test
    void selectsByTimestampsThatAreOutOfOrder() throws IOException {
        assertThat(lines("consume visits" + FEBRUARY)).containsExactly("02-05", "02-10");
        assertThat(lines("consume visits --from 2026-02-01 --until-end"))
                .containsExactly("02-05", "03-05", "02-10", "04-01");
        assertThat(cluster.run("replay visits --into visits --dry-run" + FEBRUARY))
                .contains("sends 2 records");
        assertThat(cluster.run("sql SELECT\tvalueText\tFROM\tvisits --json" + FEBRUARY))
                .contains("02-05", "02-10")
                .hasLineCount(2);
        assertThat(cluster.run("sql SELECT\tvalueText\tFROM\tlatest.visits --json" + FEBRUARY))
                .contains("02-10")
                .hasLineCount(1);
    }

    @Test
    void aGroupSkipsNoRecordAfterTheEndOfItsRange() {
        assertThat(cluster.run(ExitCode.FAILED, "consume visits --group batches" + FEBRUARY))
                .startsWith("02-05\n")
                .contains("1 record(s) before the time");
        assertThat(lines("consume visits --group batches --from 2026-04-01 --until-end"))
                .containsExactly("03-05", "01-10", "02-10", "04-01");
        assertThat(cluster.run(ExitCode.USAGE, "replay visits --into visits --group some --key k"))
                .contains("for good");
    }

    @Test
    void purgeKeepsEveryRecordFromItsTimeOn() {
        assertThat(cluster.run("topic purge visits --before 2026-02-01 --dry-run"))
                .contains("0 offsets");
    }

    @Test
    void refusesToEndBeforeCommittedRecordsBehindAnOpenTransaction() throws Exception {
        cluster.run("topic create ledger --partitions 1");
        try (var slow = cluster.producer(Map.of("transactional.id", "slow", "transaction.timeout.ms", 600_000));
                var quick = cluster.producer(Map.of("transactional.id", "quick"))) {
            slow.initTransactions();
            quick.initTransactions();
            cluster.produce("ledger", "before");
            slow.beginTransaction();
            slow.send(new ProducerRecord<>("ledger", "open")).get();
            quick.beginTransaction();
            quick.send(new ProducerRecord<>("ledger", "failed")).get();
            quick.abortTransaction();
            assertThat(lines("consume ledger --until-end")).containsExactly("before");

            long laterMs = System.currentTimeMillis() + 1;
            quick.beginTransaction();
            quick.send(new ProducerRecord<>("ledger", 0, laterMs, null, "behind"))
                    .get();
            quick.commitTransaction();
            assertThat(cluster.run(ExitCode.FAILED, "consume ledger --until-end --group auditors --timeout 10"))
                    .contains("committed records of ledger-0 from offset 1")
                    .doesNotContain("before\n");
            assertThat(lines("consume ledger --to @" + laterMs)).containsExactly("before");
            slow.commitTransaction();
            assertThat(lines("consume ledger --until-end")).containsExactly("before", "open", "behind");
        }
    }

    @Test
    void readsAllOfATransactionThatCommitsWhileItWaits() throws Exception {
        cluster.run("topic create transfers --partitions 1");
        try (var producer = cluster.producer(Map.of("transactional.id", "transfers"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("transfers", 0, null, "debit")).get();
            try (var other = cluster.producer(Map.of())) {
                other.send(new ProducerRecord<>("transfers", 0, null, "behind")).get();
            }
            // The record behind the transaction makes the command wait. The result is the same if the commit comes
            // first.
            var commit = CompletableFuture.runAsync(
                    () -> {
                        var _ = producer.send(new ProducerRecord<>("transfers", 0, null, "credit"));
                        producer.commitTransaction();
                    },
                    CompletableFuture.delayedExecutor(1500, TimeUnit.MILLISECONDS));
            assertThat(lines("consume transfers --until-end")).containsExactly("debit", "behind", "credit");
            commit.get();
        }
    }

    @Test
    void readsWholeTransactionsOfProducersThatOverlap() throws Exception {
        cluster.run("topic create debits credits --partitions 1");
        var isDone = new AtomicBoolean();
        var commits = new AtomicInteger();
        var writer = CompletableFuture.runAsync(() -> writeOverlapping(isDone, commits));
        try {
            await().atMost(Duration.ofMinutes(1)).until(() -> commits.get() > 2 || writer.isDone());
            for (String topics : List.of("debits", "debits credits", "debits credits")) {
                List<String> read = lines("consume " + topics + " --until-end");
                long size = topics.equals("debits") ? 2 : 3;
                assertThat(read.stream().collect(Collectors.groupingBy(line -> line, Collectors.counting())))
                        .isNotEmpty()
                        .allSatisfy((_, count) -> assertThat(count).isEqualTo(size));
            }
            assertThat(cluster.run("sql SELECT\tcount(*)%2\tAS\todd\tFROM\tdebits --json"))
                    .containsPattern("\"odd\": ?0");
        } finally {
            isDone.set(true);
            writer.get();
        }
    }

    /** Each transaction begins between the two debits of the previous one, so that every offset divides one. */
    private void writeOverlapping(AtomicBoolean isDone, AtomicInteger commits) {
        try (var even = cluster.producer(Map.of("transactional.id", "even"));
                var odd = cluster.producer(Map.of("transactional.id", "odd"))) {
            even.initTransactions();
            odd.initTransactions();
            for (int i = 0; !isDone.get(); i++) {
                var starting = i % 2 == 0 ? even : odd;
                var ending = i % 2 == 0 ? odd : even;
                starting.beginTransaction();
                var _ = starting.send(new ProducerRecord<>("debits", "t" + i));
                starting.flush();
                if (i > 0) {
                    var _ = ending.send(new ProducerRecord<>("debits", "t" + (i - 1)));
                    var _ = ending.send(new ProducerRecord<>("credits", "t" + (i - 1)));
                    ending.commitTransaction();
                    commits.incrementAndGet();
                }
            }
        }
    }

    @Test
    void refusesToCopyAKeyOfTwoPartitionsIfATopicIsCompacted() throws Exception {
        cluster.run("topic create grown merged --partitions 3 --config cleanup.policy=compact");
        cluster.run("topic create spread events --partitions 3");
        try (var producer = cluster.producer(Map.of())) {
            for (String topic : List.of("grown", "spread")) {
                long laterMs = System.currentTimeMillis() + 60_000;
                producer.send(new ProducerRecord<>(topic, 0, laterMs, "z", "z")).get();
                producer.send(new ProducerRecord<>(topic, 0, "k", "old")).get();
                producer.send(new ProducerRecord<>(topic, 2, "k", "new")).get();
            }
        }
        for (String copy : List.of("grown --into merged --group g", "grown --into events", "spread --into merged")) {
            assertThat(cluster.run(ExitCode.FAILED, "replay " + copy)).contains("Nothing was sent", "is compacted");
        }
        assertThat(lines("consume merged events --until-end")).isEmpty();
        assertThat(cluster.run("replay spread --into events" + JAVA)).contains("Sent 3 records");

        assertThat(cluster.run("replay grown --into merged --partition 0,1 --from -2" + JAVA))
                .contains("Sent 2 records");
        assertThat(cluster.run("replay grown --into merged --partition 2" + JAVA))
                .contains("Sent 1 record");
        assertThat(lines("consume merged --key k --until-end")).containsExactly("old", "new");
        assertThat(cluster.run("replay merged --into events --group merging" + JAVA))
                .contains("Sent 3 records");
        assertThat(cluster.run("replay merged --into events --group merging")).contains("Sent 0 records");

        String export = " --format json --file " + file(cluster.run("consume grown --until-end --json"));
        assertThat(cluster.run(ExitCode.FAILED, "produce merged" + export)).contains("merged is compacted");
        assertThat(lines("consume merged --key k --until-end")).containsExactly("old", "new");
        cluster.run("produce events" + export + JAVA);

        String dump = cluster.run("consume grown --until-end --json");
        assertThat(pipe(dump, ExitCode.USAGE, "produce merged --format json" + JAVA))
                .contains("0 records", "merged is compacted", "--file");
        assertThat(lines("consume merged --key k --until-end")).containsExactly("old", "new");
        cluster.run("topic create mirror --partitions 3 --config cleanup.policy=compact");
        pipe(dump, ExitCode.DONE, "produce mirror --format json --keep-partitions");
        pipe("{\"key\":\"new\",\"value\":1}", ExitCode.DONE, "produce merged --format json");
        pipe(dump, ExitCode.DONE, "produce events --format json" + JAVA);
    }

    @Test
    void keptPartitionsSplitNoKeyOfACompactedTopic() throws IOException {
        cluster.run("topic create crc murmur twin by-hand --partitions 3 --config cleanup.policy=compact");
        Path keys = file(IntStream.range(0, 24).mapToObj(i -> "k" + i + ":v\n").collect(Collectors.joining()));
        cluster.run("produce crc --key-separator : --partitioner crc32 --file " + keys);
        cluster.run("produce murmur --key-separator : --file " + keys);
        cluster.run("produce by-hand --key-separator : --partition 1 --file " + keys);
        String dump = cluster.run("consume crc --until-end --json");
        String load = " --format json --keep-partitions --file " + file(dump);

        for (String target : List.of("murmur", "by-hand")) {
            for (String copy : List.of("produce " + target + load, "replay crc --keep-partitions --into " + target)) {
                assertThat(cluster.run(ExitCode.FAILED, copy)).contains("No copy was sent", "Leave out");
            }
            assertThat(lines("consume " + target + " --until-end")).hasSize(24);
        }
        cluster.run("replay crc --into murmur");
        assertThat(places("murmur")).hasSize(24);

        cluster.run("produce twin" + load);
        assertThat(pipe(dump, ExitCode.USAGE, "produce twin --format json --keep-partitions"))
                .contains("0 records", "--file");
        cluster.run("produce twin" + load);
        cluster.run("replay crc --into twin --keep-partitions");
        assertThat(places("twin")).isEqualTo(places("crc"));
        cluster.run("produce by-hand --format json --keep-partitions --file "
                + file(cluster.run("consume by-hand --until-end --json")));
        assertThat(places("by-hand")).hasSize(24);
    }

    private String pipe(String input, int exitCode, String command) {
        InputStream stdin = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        try {
            return cluster.run(exitCode, command);
        } finally {
            System.setIn(stdin);
        }
    }

    @Test
    void givesAnEmptyTopicThePartitionerOfTheOriginals() throws IOException {
        cluster.run("topic create python --partitions 3");
        cluster.run("topic create expected replayed loaded piped --partitions 5");
        Path keys = file(IntStream.range(0, 20).mapToObj(key -> key + ":v\n").collect(Collectors.joining()));
        for (String topic : List.of("python", "expected")) {
            cluster.run("produce " + topic + " --partitioner crc32 --key-separator : --file " + keys);
        }
        cluster.run("replay python --into replayed");
        cluster.run("produce loaded --format json --file " + file(cluster.run("consume python --until-end --json")));

        String dump = cluster.run("consume python --until-end --json");
        assertThat(pipe(dump, ExitCode.USAGE, "produce piped --format json")).contains("0 records", "--partitioner");
        pipe(dump, ExitCode.DONE, "produce piped --format json --partitioner crc32");
        pipe(dump, ExitCode.DONE, "produce piped --format json");
        assertThat(places("piped")).isEqualTo(places("expected"));

        assertThat(List.of("replayed", "loaded"))
                .allSatisfy(
                        copy -> assertThat(partitionsByKey(copy)).hasSize(20).isEqualTo(partitionsByKey("expected")));
    }

    private Map<String, String> partitionsByKey(String topic) {
        return Pattern.compile("\"partition\":(\\d+).*?\"key\":\"(\\d+)\"")
                .matcher(cluster.run("consume " + topic + " --until-end --json"))
                .results()
                .collect(Collectors.toMap(found -> found.group(2), found -> found.group(1)));
    }

    @Test
    void produceRefusesATombstoneWhoseKeySchemaIsInDoubt() throws IOException {
        String schema = "{\"type\":\"record\",\"name\":\"K\",\"fields\":[{\"name\":\"id\",\"type\":\"%s\"}]}";
        String write = "produce users --key {\"id\":1} --key-schema users-key --null-marker null --file ";
        cluster.run("schema register users-key " + file(schema.formatted("int")));
        cluster.run(write + file("null"));
        cluster.run("schema register users-key " + file(schema.formatted("long")));
        cluster.run(write + file("v"));
        assertThat(cluster.run(ExitCode.USAGE, write + file("null"))).contains("--key-schema-version");
        cluster.run(write + file("null") + " --key-schema-version 1");
    }

    @Test
    void produceLetsTheUserDecideOnRowsOfTotals() throws Exception {
        Path rows = file("name,n\nShell,10\nBP,20\nTotal,30\n");
        Map.of("skip", 2, "keep", 3).forEach((action, count) -> {
            cluster.run("topic create totals-" + action);
            cluster.run("produce totals-" + action + " --format csv --totals " + action + " --file " + rows);
            assertThat(lines("consume totals-" + action + " --until-end")).hasSize(count);
        });
        assertThat(cluster.run(ExitCode.USAGE, "produce totals-keep --format csv --file " + rows))
                .contains("Line 4", "--totals skip", "--totals keep");
    }

    @Test
    void produceRefusesExportedHeaderNameThatWasNotUtf8() throws Exception {
        cluster.run("topic create renamed");
        Path export = file("{\"offset\":0,\"value\":\"a\",\"headers\":[{\"key\":\"\\uFFFD\",\"value\":\"b\"}]}");
        assertThat(cluster.run(ExitCode.USAGE, "produce renamed --format json --file " + export))
                .contains("U+FFFD");
    }

    @Test
    void readsCommittedRecordsAndMarksOthers() throws Exception {
        cluster.run("topic create payments");
        try (var producer = cluster.producer(Map.of("transactional.id", "payments"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "failed")).get();
            producer.abortTransaction();
            cluster.produce("payments", "paid");
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "open")).get();

            assertThat(lines("consume payments --until-end")).containsExactly("paid");
            assertThat(cluster.run("replay payments --into visits --dry-run --json"))
                    .containsPattern("\"complete\": ?true");
            assertThat(lines("consume payments --until-end --aborted"))
                    .containsExactly("[aborted] failed", "paid", "[unstable] open");
            producer.commitTransaction();
        }
        await().atMost(Duration.ofMinutes(1))
                .until(() -> lines("consume payments --until-end").equals(List.of("paid", "open")));
        assertThat(lines("consume payments --share payers --count 1")).containsExactly("paid");
        Path export = file(cluster.run("consume payments --until-end --aborted --json"));
        assertThat(cluster.run(ExitCode.USAGE, "produce payments --format json --file " + export))
                .contains("its transaction is aborted");
    }

    @Test
    void searchesEncodedRecordsAndFailsForAMisspelledField() throws IOException {
        cluster.run("schema register orders-value "
                + file("{\"type\":\"record\",\"name\":\"O\",\"fields\":[{\"name\":\"id\",\"type\":\"long\"}]}"));
        cluster.run(
                "produce orders --schema orders-value --file " + file("{\"id\":1}\n{\"id\":4711}\n{\"id\":471100}\n"));

        assertThat(lines("consume orders --until-end --contains 4711 --format %o"))
                .containsExactly("1", "2");
        assertThat(lines("consume orders --until-end --where value.id==2")).isEmpty();
        assertThat(cluster.run(ExitCode.FAILED, "consume orders --until-end --where value.di==1"))
                .contains("no record has the field value.di");

        cluster.run("produce orders --format json --file " + file("{\"valueBase64\":\"AAAAAGMCAw==\"}"));
        assertThat(cluster.run(ExitCode.FAILED, "consume orders --until-end --contains 4711"))
                .contains("could not decode");
    }

    @Test
    void keysStayInOnePartition() throws IOException {
        Path keys = file(IntStream.range(0, 24).mapToObj(i -> "k" + i + ":v\n").collect(Collectors.joining()));
        cluster.run("topic create three kept --partitions 3");
        cluster.run("topic create six --partitions 6");
        cluster.run("produce three --key-separator : --partitioner crc32 --file " + keys);
        Path export = file(cluster.run("consume three --until-end --json"));

        cluster.run("replay three --into three");
        cluster.run("produce three --key-separator : --file " + keys);
        cluster.run("produce six --format json --file " + export);
        cluster.run("produce six --key-separator : --file " + keys);
        cluster.run("produce kept --format json --keep-partitions --file " + export);

        assertThat(places("three")).hasSize(24).isEqualTo(places("kept"));
        assertThat(places("six")).hasSize(24);
    }

    @Test
    void refusesCopiesIntoATopicWithAnUnknownPartitioner() throws Exception {
        cluster.run("topic create custom --partitions 2");
        try (var producer = cluster.producer(Map.of())) {
            for (int i = 0; i < 16; i++) {
                producer.send(new ProducerRecord<>("custom", 1, "k" + i, "v")).get();
            }
        }
        assertThat(cluster.run(ExitCode.USAGE, "replay custom --into custom"))
                .contains("as many partitions as the source", "--keep-partitions");
        assertThat(cluster.run("replay custom --into custom --keep-partitions")).contains("Sent 16 records");
        assertThat(places("custom")).hasSize(16);
        String delete = "produce custom --key k1 --null-marker null --file " + file("null");
        assertThat(cluster.run(ExitCode.USAGE, delete)).contains("could miss its key");
        cluster.run(delete + " --partition 1");
        cluster.run("produce custom --key k --file " + file("v"));
    }

    private Set<String> places(String topic) {
        return Set.copyOf(lines("consume " + topic + " --until-end --format %k:%p"));
    }

    @Test
    void replayStopsAtAHeaderWhoseNameIsNotUtf8() {
        cluster.run("topic create latin latin-copy --partitions 1");
        long offset = 0;
        for (String name : List.of("größe", "grXe")) {
            var batch = MemoryRecords.withRecords(
                    offset++,
                    Compression.NONE,
                    new SimpleRecord(System.currentTimeMillis(), null, new byte[] {'v'}, new Header[] {
                        new RecordHeader(name, null)
                    }));
            ByteBuffer bytes = batch.buffer();
            if (name.equals("grXe")) {
                int checked = DefaultRecordBatch.CRC_OFFSET + Integer.BYTES;
                bytes.put(bytes.limit() - 3, (byte) 0xf6);
                var checksum = new CRC32C();
                checksum.update(bytes.duplicate().position(checked));
                bytes.putInt(DefaultRecordBatch.CRC_OFFSET, (int) checksum.getValue());
            }
            assertThat(cluster.logs().append(new TopicPartition("latin", 0), bytes))
                    .isTrue();
        }

        assertThat(cluster.run(ExitCode.FAILED, "replay latin --into latin-copy"))
                .contains("latin-0@1", "not UTF-8");
        assertThat(cluster.read("latin-copy")).containsExactly("0:v");
    }
}
