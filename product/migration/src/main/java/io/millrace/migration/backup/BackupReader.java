package io.millrace.migration.backup;

import io.millrace.client.LargeBatchPermits;
import io.millrace.migration.MigrationException;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.records.BatchSource;
import io.millrace.migration.records.PartitionRange;
import io.millrace.migration.records.RawBatches;
import io.millrace.migration.schemas.SchemaImport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/** Reads a backup file, and verifies the checksum of each part that it reads. Safe for any thread. */
final class BackupReader implements BatchSource {
    private final Path file;
    private final FileChannel channel;
    private final ClusterSnapshot snapshot;
    private final long timeMs;
    private final List<BackupCatalogueV2.SchemaPage> schemaPages;
    private final Map<TopicPartition, PartitionRange> ranges = new HashMap<>();
    private final Map<TopicPartition, NavigableMap<Long, BackupCatalogueV1.Chunk>> chunksByEnd = new HashMap<>();

    /** @param channel of the file, which the caller closes */
    BackupReader(Path file, FileChannel channel) throws IOException {
        this.file = file;
        this.channel = channel;
        ByteBuffer header = readHeader();
        ByteBuffer bytes = readCatalogue(header);
        BackupCatalogueV2 whole = decode(header.getInt(BackupFormatV1.VERSION), bytes);
        this.timeMs = bytes.remaining() >= Long.BYTES ? bytes.getLong() : 0;
        BackupCatalogueV1 catalogue = whole.topics();
        this.schemaPages = whole.schemaPages();
        this.snapshot = catalogue.snapshot();
        snapshot.ranges().forEach(range -> ranges.put(range.partition(), range));
        catalogue
                .chunks()
                .forEach(chunk -> chunksByEnd
                        .computeIfAbsent(chunk.partition(), _ -> new TreeMap<>())
                        .put(chunk.endOffset(), chunk));
    }

    private ByteBuffer readHeader() throws IOException {
        ByteBuffer header = ByteBuffer.allocate(BackupFormatV1.HEADER_SIZE);
        Utils.readFully(channel, header, 0);
        if (header.hasRemaining() || header.getInt(BackupFormatV1.MAGIC) != BackupFormatV1.MAGIC_VALUE) {
            throw new MigrationException(
                    file + " is not a backup. Name a file that 'millrace backup PATH' has written.");
        }
        int version = header.getInt(BackupFormatV1.VERSION);
        if (version < BackupFormatV1.VERSION_VALUE || version > BackupCatalogueV3.VERSION_VALUE) {
            throw new MigrationException(file + " has format version " + version
                    + ". Restore it with the version of Millrace that wrote it.");
        }
        return header;
    }

    private ByteBuffer readCatalogue(ByteBuffer header) throws IOException {
        long position = header.getLong(BackupFormatV1.CATALOGUE_POSITION);
        int size = header.getInt(BackupFormatV1.CATALOGUE_SIZE);
        if (position < 0 || size < 0 || position + size != channel.size()) {
            throw damaged("it has " + channel.size() + " bytes instead of " + (position + size));
        }
        return readChecked(position, size, header.getInt(BackupFormatV1.CATALOGUE_CRC), "its metadata");
    }

    private static BackupCatalogueV2 decode(int version, ByteBuffer catalogue) {
        return switch (version) {
            case BackupFormatV1.VERSION_VALUE -> new BackupCatalogueV2(BackupCatalogueV1.decode(catalogue), List.of());
            case BackupCatalogueV2.VERSION_VALUE -> BackupCatalogueV2.decode(catalogue);
            default -> BackupCatalogueV3.decode(catalogue);
        };
    }

    private ByteBuffer readChecked(long position, int size, int crc, String part) {
        ByteBuffer bytes = ByteBuffer.allocate(size);
        try {
            for (int at = 0; at < size; at = bytes.position()) {
                bytes.limit(at + Math.min(size - at, BackupFormatV1.IO_BYTES_MAX));
                Utils.readFullyOrFail(channel, bytes, position + at, part);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (BackupFormatV1.crc(bytes.flip()) != crc) {
            throw damaged("wrong checksum of " + part + " at byte " + position);
        }
        return bytes;
    }

    private MigrationException damaged(String reason) {
        return new MigrationException(file + " is damaged: " + reason + ". Use another copy of the backup.");
    }

    List<SchemaImport.SavedPage> schemaPages() {
        return schemaPages.stream()
                .<SchemaImport.SavedPage>map(
                        page -> () -> Utils.utf8(readChecked(page.position(), page.size(), page.crc(), "schemas")))
                .toList();
    }

    /** Returns the time at which the backup began, or 0 if the file does not have it. */
    long timeMs() {
        return timeMs;
    }

    ClusterSnapshot snapshot() {
        return snapshot;
    }

    @Override
    public List<ByteBuffer> read(PartitionRange range) {
        var next = chunksByEnd
                .getOrDefault(range.partition(), Collections.emptyNavigableMap())
                .higherEntry(range.start());
        if (next == null || range.offsets() == 0) {
            return List.of();
        }
        BackupCatalogueV1.Chunk chunk = next.getValue();
        LargeBatchPermits.reserve(chunk.size());
        return RawBatches.split(
                readChecked(chunk.position(), chunk.size(), chunk.crc(), "records of " + range.partition()), range);
    }

    @Override
    public long startOffset(TopicPartition partition) {
        return Objects.requireNonNull(ranges.get(partition)).start();
    }

    @Override
    public long endOffset(TopicPartition partition) {
        return Objects.requireNonNull(ranges.get(partition)).end();
    }
}
