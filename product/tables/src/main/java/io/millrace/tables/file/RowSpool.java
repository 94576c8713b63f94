package io.millrace.tables.file;

import io.millrace.tables.TableException;
import io.millrace.tables.column.RecordColumns;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.TableMetadata;

/** Collects the rows of one commit in temporary files, one for each partition. So memory does not limit the size of data files. For one thread. */
public final class RowSpool implements AutoCloseable {
    private static final int BUFFERED_BYTES_MAX = 4 << 20;
    private static final long BYTES_MAX = 512L << 20;
    private static final int PARTITIONS_MAX = 2_000;

    private final ParquetFiles parquet;
    private final PartitionSpec spec;
    private final TimePartitioning partitioning;
    private final Map<Optional<Integer>, Path> files = new HashMap<>();
    private final Map<Optional<Integer>, List<byte[]>> buffered = new HashMap<>();
    private long bufferedBytes;
    private long bytes;
    private long lineBytesMax;

    public RowSpool(ParquetFiles parquet, PartitionSpec spec) {
        this.parquet = parquet;
        this.spec = spec;
        this.partitioning = TimePartitioning.of(spec)
                .orElseThrow(() -> TableException.stopped(
                        "Another tool has changed the partitions of the table. Millrace writes only those by the hour, day or month of "
                                + RecordColumns.TIME + ", or none. Change them back."));
    }

    public void add(long timestampMs, byte[] line) {
        buffered.computeIfAbsent(partitioning.period(timestampMs), _ -> new ArrayList<>())
                .add(line);
        bufferedBytes += line.length;
        bytes += line.length;
        lineBytesMax = Math.max(lineBytesMax, line.length);
        if (bufferedBytes > BUFFERED_BYTES_MAX) {
            flush();
        }
    }

    private void flush() {
        buffered.forEach((period, lines) -> {
            Path file = files.computeIfAbsent(period, _ -> parquet.directory().resolve(UUID.randomUUID() + ".json"));
            try (var out = new BufferedOutputStream(
                    Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND), 1 << 16)) {
                for (byte[] line : lines) {
                    out.write(line);
                    out.write('\n');
                }
            } catch (IOException e) {
                throw new UncheckedIOException("Cannot write the temporary file " + file + ": " + e.getMessage(), e);
            }
        });
        buffered.clear();
        bufferedBytes = 0;
    }

    public boolean isEmpty() {
        return bytes == 0;
    }

    public boolean isFull() {
        return bytes >= BYTES_MAX || files.size() >= PARTITIONS_MAX;
    }

    /** @param table has all columns of the rows */
    public List<DataFile> store(TableMetadata table) {
        flush();
        List<DataFile> stored = new ArrayList<>();
        files.forEach((period, file) -> stored.add(parquet.write(table, spec, period, file, lineBytesMax)));
        return stored;
    }

    @Override
    public void close() {
        files.values().forEach(ParquetFiles::remove);
    }
}
