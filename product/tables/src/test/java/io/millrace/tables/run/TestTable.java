package io.millrace.tables.run;

import io.millrace.api.table.TableCommit;
import io.millrace.api.table.TableList;
import io.millrace.formats.RecordDecoding;
import io.millrace.metadata.state.StoredTable;
import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.remote.store.DirectoryObjectStore;
import io.millrace.remote.store.ObjectStore;
import io.millrace.sql.Engine;
import io.millrace.sql.continuous.DeadLetter;
import io.millrace.system.IoSupplier;
import io.millrace.tables.catalog.CatalogEntry;
import io.millrace.tables.catalog.ClusterCatalog;
import io.millrace.tables.column.RecordColumns;
import io.millrace.tables.commit.TableCommits;
import io.millrace.tables.commit.TableProgress;
import io.millrace.tables.file.ParquetFiles;
import io.millrace.tables.file.TableFiles;
import io.millrace.tables.file.TimePartitioning;
import io.millrace.tables.maintenance.TableMaintenance;
import io.millrace.tables.read.TableViews;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Type;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** A table in a directory, with the entries of its clusters in memory. Each call to either can be disturbed. */
final class TestTable {
    final Engine engine;
    final List<DeadLetter> letters = new ArrayList<>();

    /** Runs a call, and returns its result. */
    Function<Supplier<Object>, Object> network = Supplier::get;

    private final StoredTable.Place place;
    private final Path directory;
    private final Map<String, StoredTable> entries = new HashMap<>();

    TestTable(Engine engine, Path directory) {
        this.engine = engine;
        this.directory = directory;
        this.place = new StoredTable.Place("file://" + directory, "", "", false, "");
    }

    static ConsumerRecord<byte[], byte[]> entry(long offset, long timestampMs, byte @Nullable [] value) {
        return new ConsumerRecord<>(
                "t",
                0,
                offset,
                timestampMs,
                TimestampType.CREATE_TIME,
                0,
                0,
                null,
                value,
                new RecordHeaders(),
                Optional.empty());
    }

    /** The parts of one process. */
    final class Writer {
        final TableCommits commits;
        RecordDecoding decoding = RecordDecoding.WITHOUT_REGISTRY;
        Map<String, Type> columns = Map.of();

        Writer(String cluster) {
            commits = new TableCommits(catalog(cluster));
        }

        Writer start() {
            var spec = new TableSpec(
                    "t",
                    "t",
                    "",
                    "",
                    Optional.empty(),
                    Map.of(),
                    new TableSpec.Consent(false, false),
                    new TableSpec.Upkeep(1, true, -1, 1));
            if (commits.load().isEmpty()) {
                commits.create(
                        RecordColumns.schema(),
                        TimePartitioning.DAY.spec(RecordColumns.schema()),
                        spec.firstProperties());
            }
            TableProgress found = TableProgress.of(commits.current());
            commits.claim(new TableProgress("c", "id", found.marks(), found.deadLetters()), spec.properties(false));
            return this;
        }

        long next() {
            return commits.progress()
                    .marks()
                    .getOrDefault(0, TableProgress.Mark.at(0))
                    .next();
        }

        void append(List<ConsumerRecord<byte[], byte[]>> records) {
            var partition = new TopicPartition("t", 0);
            int before = letters.size();
            var conversion = new RowBatch.Conversion(decoding, Optional.empty(), columns, letters::add, true);
            try (var batch = new RowBatch(
                    commits, parquet(), conversion, commits.progress().marks())) {
                batch.add(new ConsumerRecords<>(
                        Map.of(partition, records),
                        Map.of(
                                partition,
                                new OffsetAndMetadata(records.getLast().offset() + 1))));
                batch.commit(() -> letters.size() - before);
            }
        }

        /** Single quotes stand for double ones. */
        void append(String... values) {
            append(IntStream.range(0, values.length)
                    .mapToObj(i -> entry(next() + i, 0, Utils.utf8(values[i].replace('\'', '"'))))
                    .toList());
        }

        TableMaintenance maintenance(long retentionMs, long keepMs) {
            return new TableMaintenance(commits, parquet(), retentionMs, keepMs);
        }

        private ParquetFiles parquet() {
            return new ParquetFiles(engine, commits.files());
        }
    }

    ClusterCatalog catalog(String cluster) {
        OperationClient operations = call -> Optional.of((OperationReply) network.apply(() -> answer(cluster, call)));
        return new ClusterCatalog(
                new CatalogEntry(operations, "t", "t"),
                place,
                new TableFiles(place.location(), new DisturbedStore()),
                cluster);
    }

    /** Writes without flushing, which would take most of a test's time. */
    private final class DisturbedStore implements ObjectStore {
        private final ObjectStore store = new DirectoryObjectStore(directory);

        private <T> T call(IoSupplier<T> action) throws IOException {
            var result = new AtomicReference<T>();
            try {
                var _ = network.apply(() -> {
                    try {
                        result.set(action.get());
                        return result;
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
            } catch (UncheckedIOException e) {
                throw Objects.requireNonNull(e.getCause());
            }
            return Objects.requireNonNull(result.get());
        }

        @Override
        public String url() {
            return store.url();
        }

        @Override
        public void put(String key, long sizeInBytes, Content content) throws IOException {
            Path file = directory.resolve(key);
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            try (InputStream in = content.open()) {
                byte[] bytes = in.readAllBytes();
                var _ = call(() -> Files.write(file, bytes));
            }
        }

        @Override
        public InputStream get(String key, long position, long length) throws IOException {
            return new ByteArrayInputStream(call(() -> {
                try (InputStream in = store.get(key, position, length)) {
                    return in.readAllBytes();
                }
            }));
        }

        @Override
        public void delete(List<String> keys) throws IOException {
            var _ = call(() -> {
                for (String key : keys) {
                    Files.deleteIfExists(directory.resolve(key));
                }
                return keys;
            });
        }

        @Override
        public List<Listed> list(String prefix, String after) throws IOException {
            return call(() -> store.list(prefix, after));
        }

        @Override
        public List<String> folders(String prefix) throws IOException {
            return store.folders(prefix);
        }

        @Override
        public void close() {}
    }

    private OperationReply answer(String cluster, OperationCall call) {
        Optional<StoredTable> present = Optional.ofNullable(entries.get(cluster));
        if (call.name().equals(TableList.TYPE.name())) {
            return OperationReply.of(TableList.TYPE
                    .response()
                    .encode(new TableList(
                            present.map(table -> new TableList.Row("t", table)).stream()
                                    .toList(),
                            0,
                            false,
                            "")));
        }
        StoredTable next = TableCommit.TYPE.request().decode(call.body()).table();
        boolean isStored = next.replaces().equals(present.map(StoredTable::id).orElse(""));
        if (isStored) {
            entries.put(cluster, next);
        }
        return OperationReply.of(TableCommit.TYPE.response().encode(new TableCommit.Result(isStored)));
    }

    Optional<StoredTable> entryOf(String cluster) {
        return Optional.ofNullable(entries.get(cluster)).filter(StoredTable::hasCommit);
    }

    /** Returns an expression as text for each row, in the order of the offsets. */
    List<String> select(String cluster, String expression) {
        TableViews.create(engine, "t", entryOf(cluster).orElseThrow());
        return engine.texts(
                "SELECT coalesce((" + expression + ")::VARCHAR, 'NULL') FROM iceberg.t ORDER BY kafka_offset");
    }

    /** Changes the table as another tool does, which knows nothing of writers and offsets. */
    void changeFromOutside(Consumer<Table> change) {
        var tool = new TableCommits(catalog("a"));
        var _ = tool.load();
        tool.commit(change);
    }

    List<String> fileNames() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> String.valueOf(file.getFileName()))
                    .toList();
        }
    }
}
