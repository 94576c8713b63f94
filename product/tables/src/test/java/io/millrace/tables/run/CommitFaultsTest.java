package io.millrace.tables.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchRuntimeException;

import io.millrace.sql.Engine;
import io.millrace.tables.TableException;
import io.millrace.tables.commit.TableProgress;
import io.millrace.tables.maintenance.TableMaintenance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Kills, suspends and deceives writers at any call, and checks that the table has each record once, and all of its files. */
class CommitFaultsTest {
    private static final Engine ENGINE = new Engine();
    private static final long DAY_MS = 86_400_000;

    @TempDir
    Path directory;

    private final List<Runnable> lateCalls = new ArrayList<>();
    private Random random = new Random(0);
    private String cluster = "a";
    private int depth;

    @AfterAll
    static void close() {
        ENGINE.close();
    }

    static LongStream seeds() {
        long first = Long.getLong("seed", 1);
        return LongStream.range(first, first + Integer.getInteger("seeds", 2));
    }

    private static List<ConsumerRecord<byte[], byte[]>> records(long first, int count) {
        return LongStream.range(first, first + count)
                .mapToObj(offset -> TestTable.entry(
                        offset,
                        offset / 20 * DAY_MS,
                        Utils.utf8("{\"n\":" + offset + ",\"o\":{\"f" + offset / 15 + "\":1}}")))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("system")
    void keepsEachRecordOnce(long seed) {
        random = new Random(seed);
        var table = new TestTable(ENGINE, directory);
        Thread own = Thread.currentThread();
        Function<Supplier<Object>, Object> faulty =
                call -> own.equals(Thread.currentThread()) && depth == 0 ? disturb(table, call) : call.get();
        for (int process = 0; process < 12; process++) {
            table.network = faulty;
            work(table.new Writer(cluster), 5);
            table.network = Supplier::get;
            requireWhole(table);
        }
        TestTable.Writer last = table.new Writer(cluster).start();
        last.append(records(last.next(), 1));
        lateCalls.forEach(Runnable::run);
        requireWhole(table);
        assertThat(last.next()).isGreaterThan(10);
    }

    @Test
    void takesOverFromAWriterThatHasCommittedSinceTheLoad() {
        var table = new TestTable(ENGINE, directory);
        TestTable.Writer former = table.new Writer(cluster).start();
        TestTable.Writer next = table.new Writer(cluster);
        var _ = next.commits.load();
        former.append(records(0, 3));
        next.commits.takeOver(Map.of());
        assertThatThrownBy(() -> former.append(records(3, 1))).isInstanceOf(TableException.class);
        next.append(records(next.next(), 1));
        assertThat(table.select(cluster, "kafka_offset")).containsExactly("0", "1", "2", "3");
    }

    /** A writer goes on after a failure as the real one does. Giving up after some steps is a kill. */
    private void work(TestTable.Writer writer, int steps) {
        boolean isStarted = false;
        for (int step = 0; step < steps; step++) {
            try {
                if (!isStarted) {
                    writer.start();
                    isStarted = true;
                }
                if (random.nextInt(3) > 0) {
                    writer.append(records(writer.next(), 1 + random.nextInt(5)));
                } else {
                    writer.maintenance(-1, 0).tidy(Long.MAX_VALUE);
                    writer.maintenance(-1, 0).sweep();
                }
            } catch (UncheckedIOException | CommitFailedException | ValidationException temporary) {
                isStarted = false;
            } catch (TableException replaced) {
                return;
            }
        }
    }

    private Object disturb(TestTable table, Supplier<Object> call) {
        if (!lateCalls.isEmpty() && random.nextInt(10) == 0) {
            lateCalls.removeFirst().run();
        }
        switch (random.nextInt(160)) {
            case 0 -> throw new UncheckedIOException(new IOException("lost request"));
            case 1 -> {
                var _ = call.get();
                throw new UncheckedIOException(new IOException("lost answer"));
            }
            case 2 -> {
                lateCalls.add(() -> {
                    var _ = call.get();
                });
                throw new UncheckedIOException(new IOException("late request"));
            }
            case 3 -> {
                var _ = call.get(); // the client repeats it
            }
            case 4 -> {
                depth++;
                work(table.new Writer(cluster), 3); // while this one is suspended
                depth--;
            }
            default -> {}
        }
        return call.get();
    }

    private void requireWhole(TestTable table) {
        if (table.entryOf(cluster).isEmpty()) {
            return;
        }
        try (var catalog = table.catalog(cluster)) {
            TableMetadata metadata = catalog.load().orElseThrow();
            long next = TableProgress.of(metadata)
                    .marks()
                    .getOrDefault(0, TableProgress.Mark.at(0))
                    .next();
            if (next > 0) {
                assertThat(table.select(cluster, "kafka_offset || ' ' || n::BIGINT"))
                        .isEqualTo(LongStream.range(0, next)
                                .mapToObj(offset -> offset + " " + offset)
                                .toList());
            }
            for (Snapshot snapshot : metadata.snapshots()) {
                assertThat(snapshot.allManifests(catalog.files(metadata)))
                        .allMatch(manifest -> Files.exists(Path.of(URI.create(manifest.path()))));
            }
        }
    }

    @Test
    void staleWriterNeitherAppendsNorDeletes() throws IOException {
        var table = new TestTable(ENGINE, directory);
        TestTable.Writer stale = table.new Writer("a").start();
        stale.append(records(0, 2));
        table.new Writer("a").start().append(records(2, 2));
        List<String> files = table.fileNames();
        assertThatThrownBy(() -> stale.append(records(2, 2))).hasMessageContaining("Another process writes the table");
        assertThatThrownBy(() -> stale.maintenance(-1, 0).sweep()).isInstanceOf(RuntimeException.class);
        assertThat(table.fileNames()).containsAll(files);
        assertThat(table.select("a", "kafka_offset")).containsExactly("0", "1", "2", "3");
    }

    @Test
    void resumedWriterNamesItsSuccessorInsteadOfTheFilesThatAreGone() {
        var table = new TestTable(ENGINE, directory);
        TestTable.Writer stale = table.new Writer("a").start();
        stale.append(records(0, 1));
        stale.append(records(1, 1));
        var outage = new UncheckedIOException(new IOException("disk full"));
        assertThat(stale.commits.causeOf(outage)).isSameAs(outage);

        TestTable.Writer next = table.new Writer("a").start();
        next.append(records(2, 2));
        next.maintenance(-1, 0).tidy(Long.MAX_VALUE);
        next.maintenance(-1, 0).sweep();
        TableMaintenance merge = stale.maintenance(-1, 0);
        RuntimeException failure = catchRuntimeException(() -> merge.tidy(0));
        assertThat(failure).isNotInstanceOf(TableException.class).hasMessageContaining(directory.toString());
        assertThat(stale.commits.causeOf(failure)).hasMessageContaining("Another process writes the table");
    }

    @Test
    void anotherClusterContinuesTheTableAndTheFirstDeletesNothing() throws IOException {
        var table = new TestTable(ENGINE, directory);
        TestTable.Writer first = table.new Writer("a").start();
        first.append(records(0, 2));
        TestTable.Writer second = table.new Writer("b").start();
        second.append(records(second.next(), 2));
        List<String> files = table.fileNames();
        assertThatThrownBy(() -> first.maintenance(-1, 0).sweep()).hasMessageContaining("The cluster b has taken over");
        assertThat(table.fileNames()).containsAll(files);
        assertThat(table.select("b", "kafka_offset")).containsExactly("0", "1", "2", "3");

        Files.delete(Path.of(URI.create(table.entryOf("a").orElseThrow().metadataLocation())));
        assertThatThrownBy(() -> table.new Writer("a").start()).hasMessageContaining("The cluster b has taken over");
    }

    @Test
    void writesAgainWhatARollbackHasRemoved() {
        var table = new TestTable(ENGINE, directory);
        TestTable.Writer writer = table.new Writer("a").start();
        writer.append(records(0, 2));
        long earlier = writer.commits.current().currentSnapshot().snapshotId();
        writer.append(records(2, 2));
        table.changeFromOutside(
                outside -> outside.manageSnapshots().rollbackTo(earlier).commit());
        assertThatThrownBy(() -> writer.append(records(4, 1))).isInstanceOf(CommitFailedException.class);
        writer.start().append(records(writer.next(), 3));
        assertThat(table.select("a", "kafka_offset")).containsExactly("0", "1", "2", "3", "4");
    }

    @Test
    void continuesAfterAnotherToolHasExpiredAllOwnSnapshots() {
        var table = new TestTable(ENGINE, directory);
        TestTable.Writer writer = table.new Writer("a").start();
        writer.append(records(0, 2));
        long earlier = writer.commits.current().currentSnapshot().snapshotId();
        table.changeFromOutside(CommitFaultsTest::replaceAllSnapshots);
        writer.append(records(2, 2));
        assertThat(writer.commits.current().snapshot(earlier)).isNull();
        assertThat(table.select("a", "kafka_offset")).containsExactly("0", "1", "2", "3");

        long before = writer.commits.current().currentSnapshot().parentId();
        table.changeFromOutside(outside -> {
            outside.manageSnapshots().rollbackTo(before).commit();
            replaceAllSnapshots(outside);
        });
        assertThat(TableProgress.mayBeRolledBack(writer.commits.load().orElseThrow()))
                .isTrue();
    }

    private static void replaceAllSnapshots(Table table) {
        table.rewriteManifests().clusterBy(_ -> 0).commit();
        table.expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();
    }

    @Test
    @Tag("system")
    void filesAndMetadataStayBounded() throws IOException {
        var table = new TestTable(ENGINE, directory);
        TestTable.Writer writer = table.new Writer("a").start();
        int commits = Integer.getInteger("commits", 40);
        Files.writeString(Files.createDirectories(directory.resolve("data")).resolve("of-another-tool.parquet"), "");
        for (int i = 1; i <= commits; i++) {
            writer.append("{'n':" + i + '}');
            if (i % 10 == 0) {
                writer.maintenance(-1, 0).tidy(Long.MAX_VALUE);
                writer.maintenance(-1, 0).sweep();
                assertThat(table.fileNames()).hasSizeLessThan(35).contains("of-another-tool.parquet");
                assertThat(table.entryOf("a").orElseThrow().totals().files()).isOne();
                assertThat(Files.size(Path.of(
                                URI.create(table.entryOf("a").orElseThrow().metadataLocation()))))
                        .isLessThan(20_000);
            }
        }
        assertThat(table.select("a", "n")).hasSize(commits).doesNotHaveDuplicates();
    }

    @Test
    void keepsTheFilesOfSnapshotsThatReadersMayUse() throws IOException {
        var table = new TestTable(ENGINE, directory);
        TestTable.Writer writer = table.new Writer("a").start();
        writer.append("{'n':1}");
        writer.append("{'n':2}");
        writer.maintenance(-1, DAY_MS).tidy(System.currentTimeMillis());
        writer.maintenance(-1, DAY_MS).sweep();
        assertThat(table.fileNames())
                .filteredOn(name -> name.endsWith(".parquet"))
                .hasSize(3);
    }

    @Test
    void retentionDropsOnlyWholeDaysAndNoRowWithoutTime() {
        var table = new TestTable(ENGINE, directory);
        TestTable.Writer writer = table.new Writer("a").start();
        byte[] value = Utils.utf8("{}");
        writer.append(List.of(
                TestTable.entry(0, DAY_MS - 1, value),
                TestTable.entry(1, DAY_MS, value),
                TestTable.entry(2, -1, value)));
        writer.maintenance(DAY_MS, DAY_MS).tidy(3 * DAY_MS - 1);
        assertThat(table.select("a", "kafka_offset")).containsExactly("1", "2");
        assertThat(writer.start().next()).isEqualTo(3);
    }

    @Test
    void neitherMergesNorReadsByNameAfterARename() {
        var table = new TestTable(ENGINE, directory);
        TestTable.Writer writer = table.new Writer("a").start();
        writer.append("{'n':1}");
        writer.append("{'n':2}");
        table.changeFromOutside(
                outside -> outside.updateSchema().renameColumn("n", "m").commit());
        writer.start().maintenance(-1, 0).tidy(0);
        assertThat(table.entryOf("a").orElseThrow().totals().files()).isEqualTo(2);
        assertThatThrownBy(() -> table.select("a", "m")).hasMessageContaining("renamed");
    }
}
