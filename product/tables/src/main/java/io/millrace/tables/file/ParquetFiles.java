package io.millrace.tables.file;

import com.google.common.base.Verify;
import io.millrace.sql.Engine;
import io.millrace.sql.syntax.SqlText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.PartitionData;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** Writes and reads the data files of a table with DuckDB. Files in a bucket pass through the engine's temporary directory. */
public record ParquetFiles(Engine engine, TableFiles files) {
    Path directory() {
        return engine.temporaryDirectory();
    }

    /**
     * Stores lines of JSON as one data file, which no snapshot has yet.
     *
     * @param lineBytesMax the length of the longest line
     */
    public DataFile write(
            TableMetadata table, PartitionSpec spec, Optional<Integer> period, Path lines, long lineBytesMax) {
        Schema schema = table.schema();
        String columns = DuckTypes.each(
                schema.columns(),
                column -> SqlText.literal(column.name()) + ": "
                        + SqlText.literal(DuckTypes.of(column.type(), "VARCHAR")));
        var partition = new PartitionData(spec.partitionType());
        period.ifPresent(number -> partition.set(0, number));
        String select = "SELECT " + DuckTypes.casts(schema, name -> name) + " FROM read_json("
                + SqlText.literal(lines.toString())
                + ", format = 'newline_delimited', records = true, auto_detect = false, hive_partitioning = false, maximum_object_size = "
                + Math.max(lineBytesMax + 1, 1 << 20) + ", columns = {" + columns + "})";
        return store(table, spec, partition, select);
    }

    /** Stores the rows of files of one partition as one file. Empty if they cannot be read by the names of their columns. */
    public Optional<DataFile> merge(TableMetadata table, List<DataFile> sources) {
        List<Path> paths = local(sources);
        try {
            if (!haveNamesOf(table.schema(), paths)) {
                return Optional.empty();
            }
            DataFile first = sources.getFirst();
            DataFile merged =
                    store(table, table.spec(first.specId()), first.partition(), select(table.schema(), paths));
            Verify.verify(
                    merged.recordCount()
                            == sources.stream().mapToLong(DataFile::recordCount).sum(),
                    "A merged file has another number of rows than its sources");
            return Optional.of(merged);
        } finally {
            paths.stream().filter(path -> path.startsWith(directory())).forEach(ParquetFiles::remove);
        }
    }

    /** Returns a statement that selects the rows of files. Empty if they cannot be read by the names of their columns. */
    public Optional<String> read(Schema schema, List<DataFile> sources) {
        List<Path> paths = local(sources);
        return haveNamesOf(schema, paths) ? Optional.of(select(schema, paths)) : Optional.empty();
    }

    private List<Path> local(List<DataFile> sources) {
        return sources.stream().map(file -> files.local(file, directory())).toList();
    }

    /** The empty relation adds the columns and nested fields that all of these files lack. */
    private static String select(Schema schema, List<Path> paths) {
        String empty = "SELECT " + DuckTypes.casts(schema, _ -> "NULL") + " WHERE false";
        return paths.isEmpty()
                ? empty
                : "SELECT " + DuckTypes.casts(schema, name -> name) + " FROM (" + empty
                        + " UNION ALL BY NAME FROM read_parquet(" + list(paths)
                        + ", union_by_name = true, hive_partitioning = false))";
    }

    private static String list(List<Path> paths) {
        return '[' + DuckTypes.each(paths, path -> SqlText.literal(path.toString())) + ']';
    }

    /** Iceberg finds columns by their ids. Names give the same result unless another tool has renamed a column, or reused a name. */
    private boolean haveNamesOf(Schema schema, List<Path> paths) {
        Map<Integer, Types.NestedField> byId = TypeUtil.indexById(schema.asStruct());
        Set<String> names = byId.values().stream()
                .map(field -> field.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        List<String> others = new ArrayList<>();
        if (!paths.isEmpty()) {
            engine.rows(
                    "SELECT DISTINCT field_id, name FROM parquet_schema(" + list(paths)
                            + ") WHERE field_id NOTNULL OR type NOTNULL",
                    row -> {
                        String id = row.getFirst();
                        String name = String.valueOf(row.getLast());
                        Types.NestedField field = id == null ? null : byId.get(Integer.valueOf(id));
                        if (field == null
                                ? names.contains(name.toLowerCase(Locale.ROOT))
                                : !field.name().equals(name)) {
                            others.add(name);
                        }
                    });
        }
        return others.isEmpty();
    }

    private DataFile store(TableMetadata table, PartitionSpec spec, StructLike partition, String select) {
        Path file = directory().resolve(UUID.randomUUID() + ".parquet");
        String key = "data/" + TableFiles.ownName(table, UUID.randomUUID()) + ".parquet";
        try {
            engine.execute("SET preserve_insertion_order = false"); // which lets row groups have a limit in bytes
            Map<String, @Nullable Object> result =
                    engine.onlyRow("COPY (" + select + ") TO " + SqlText.literal(file.toString())
                            + " (FORMAT parquet, COMPRESSION zstd, COMPRESSION_LEVEL 1, ROW_GROUP_SIZE_BYTES '32MB', RETURN_STATS, FIELD_IDS {"
                            + DuckTypes.fieldIds(table.schema().columns()) + "})");
            files.upload(key, file);
            DataFiles.Builder data = DataFiles.builder(spec)
                    .withPath(files.url(key))
                    .withFormat(FileFormat.PARQUET)
                    .withFileSizeInBytes(Long.parseLong(String.valueOf(result.get("file_size_bytes"))))
                    .withMetrics(ColumnBounds.of(
                            table.schema(), Long.parseLong(String.valueOf(result.get("count"))), (Map<?, ?>)
                                    Objects.requireNonNull(result.get("column_statistics"))));
            return (spec.fields().isEmpty() ? data : data.withPartition(partition)).build();
        } finally {
            remove(file);
        }
    }

    static void remove(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot remove the temporary file " + file + ": " + e.getMessage(), e);
        }
    }
}
