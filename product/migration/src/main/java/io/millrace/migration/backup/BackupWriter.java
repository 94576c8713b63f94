package io.millrace.migration.backup;

import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.records.BatchProgress;
import io.millrace.migration.records.BatchSource;
import io.millrace.migration.records.PartitionRange;
import io.millrace.migration.records.RawBatches;
import io.millrace.protocol.RecordBatchFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/** Writes a backup file. The file gets its name when it is complete and on disk. Only its owner can read it. Safe for any thread. */
final class BackupWriter implements AutoCloseable {
    private final Path file;
    private final Path directory;
    private final Path partial;
    private final FileChannel channel;
    private final long startMs = System.currentTimeMillis();
    private final List<BackupCatalogueV1.Chunk> chunks = new ArrayList<>();
    private final Map<TopicPartition, PartitionRange> ranges = new ConcurrentHashMap<>();

    private final Map<TopicPartition, Saved> partitions = new ConcurrentHashMap<>();

    BackupWriter(Path file) throws IOException {
        this.file = file;
        this.directory = Files.createDirectories(
                Objects.requireNonNull(file.toAbsolutePath().getParent()));
        this.partial = Files.createTempFile(directory, file.getFileName() + ".", ".partial");
        this.channel = FileChannel.open(partial, StandardOpenOption.WRITE).position(BackupFormatV1.HEADER_SIZE);
    }

    /** The part of a partition that is in the file. */
    private static final class Saved {
        private final Map<Long, Short> openTransactions = new TreeMap<>();
        private long end;
    }

    /**
     * Saves the part of a range that earlier calls have not. One thread at a time saves a partition.
     *
     * @return false if compaction may have replaced one of these records with one behind the range
     */
    boolean save(BatchSource source, PartitionRange range, BatchProgress progress) {
        Saved saved = partitions.computeIfAbsent(range.partition(), _ -> new Saved());
        boolean hasGap = false;
        long offset = Math.max(saved.end, range.start());
        while (offset < range.end()) {
            List<ByteBuffer> batches = source.read(range.from(offset));
            hasGap |= RawBatches.haveGap(batches, offset);
            if (batches.isEmpty()) {
                break;
            }
            batches.forEach(batch -> track(batch, saved.openTransactions));
            writeChunk(range.partition(), batches);
            long end = RawBatches.endOffset(batches.getLast());
            progress.advanced(end - offset, batches);
            offset = end;
        }
        saved.end = Math.max(offset, range.end());
        return !range.compacted() || !hasGap || source.endOffset(range.partition()) <= saved.end;
    }

    /** Ends a saved partition with an abort marker for each open transaction. No coordinator would end those after a restore. */
    void end(BatchSource source, PartitionRange range) {
        Saved saved = Objects.requireNonNull(partitions.remove(range.partition()));
        long end = saved.end;
        for (Map.Entry<Long, Short> open : saved.openTransactions.entrySet()) {
            writeChunk(range.partition(), List.of(RawBatches.abortMarker(end++, open.getKey(), open.getValue())));
        }
        // Retention may have overtaken the reads. The saved range must not contain that gap.
        ranges.put(
                range.partition(),
                range.from(source.startOffset(range.partition())).until(end));
    }

    private static void track(ByteBuffer batch, Map<Long, Short> openTransactions) {
        if (RecordBatchFormat.isControl(batch, 0)) {
            openTransactions.remove(RecordBatchFormat.producerId(batch, 0));
        } else if (RecordBatchFormat.isTransactional(batch, 0)) {
            openTransactions.put(RecordBatchFormat.producerId(batch, 0), RecordBatchFormat.producerEpoch(batch, 0));
        }
    }

    private synchronized void writeChunk(TopicPartition partition, List<ByteBuffer> batches) {
        ByteBuffer bytes = RawBatches.join(batches);
        try {
            chunks.add(new BackupCatalogueV1.Chunk(
                    partition,
                    RawBatches.endOffset(batches.getLast()),
                    channel.position(),
                    bytes.remaining(),
                    BackupFormatV1.crc(bytes)));
            write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    synchronized BackupCatalogueV2.SchemaPage saveSchemas(String page) {
        ByteBuffer bytes = ByteBuffer.wrap(Utils.utf8(page));
        try {
            var place =
                    new BackupCatalogueV2.SchemaPage(channel.position(), bytes.remaining(), BackupFormatV1.crc(bytes));
            write(bytes);
            return place;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void write(ByteBuffer bytes) throws IOException {
        for (int at = 0; at < bytes.limit(); at += BackupFormatV1.IO_BYTES_MAX) {
            Utils.writeFully(channel, bytes.slice(at, Math.min(bytes.limit() - at, BackupFormatV1.IO_BYTES_MAX)));
        }
    }

    /** Completes the file after all partitions of the snapshot are saved. */
    synchronized void finish(ClusterSnapshot snapshot, List<BackupCatalogueV2.SchemaPage> schemaPages)
            throws IOException {
        var saved = new ClusterSnapshot(
                snapshot.topics(), List.copyOf(ranges.values()), snapshot.groups(), snapshot.policies());
        var topics = new BackupCatalogueV1(saved, chunks);
        int version = schemaPages.isEmpty() ? BackupFormatV1.VERSION_VALUE : BackupCatalogueV2.VERSION_VALUE;
        if (snapshot.policies().userGroups().areUsed(snapshot.policies().acls())) {
            version = BackupCatalogueV3.VERSION_VALUE;
        }
        ByteBuffer fields = switch (version) {
            case BackupFormatV1.VERSION_VALUE -> topics.encode();
            case BackupCatalogueV2.VERSION_VALUE -> new BackupCatalogueV2(topics, schemaPages).encode();
            default -> BackupCatalogueV3.encode(new BackupCatalogueV2(topics, schemaPages));
        };
        ByteBuffer catalogue =
                RawBatches.join(List.of(fields, ByteBuffer.allocate(Long.BYTES).putLong(0, startMs)));
        ByteBuffer header = BackupFormatV1.header(version, channel.position(), catalogue);
        Utils.writeFully(channel, catalogue);
        Utils.writeFully(channel.position(0), header);
        channel.force(true);
        Files.move(partial, file);
        Utils.flushDir(directory);
    }

    @Override
    public void close() throws IOException {
        channel.close();
        Files.deleteIfExists(partial);
    }
}
