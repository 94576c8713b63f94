package io.millrace.storage.maintenance;

import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.disk.OptionalFiles;
import io.millrace.storage.log.LogState;
import io.millrace.storage.producer.LastRecord;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The files with a log's producer snapshots. Compaction removes batches that would tell recovery the last sequence of a producer.
 * So it stays below a flushed snapshot, and the newest snapshot that recovery can use in that case is never deleted.
 */
public final class ProducerSnapshots {
    private static final int KEPT = 2;

    private ProducerSnapshots() {}

    /** Returns the offsets of all snapshots, in ascending order. */
    private static List<Long> offsets(Disk disk, Path log) throws IOException {
        return List.copyOf(SegmentName.offsetsOf(disk.list(log), SegmentName.SNAPSHOT));
    }

    /** Returns the largest offset up to a limit, -1 without one. */
    private static long floor(List<Long> offsets, long limit) {
        return offsets.stream()
                .mapToLong(Long::longValue)
                .filter(offset -> offset <= limit)
                .max()
                .orElse(-1);
    }

    private static void flush(Disk disk, Path log, long offset) throws IOException {
        try (FileChannel channel = disk.openToWrite(SegmentName.path(log, offset, SegmentName.SNAPSHOT))) {
            channel.force(true);
        }
        disk.syncDirectory(log);
    }

    /**
     * Writes a snapshot and deletes older ones. It is flushed only if the log is compacted: recovery recognises a lost or
     * incomplete snapshot, and uses an older one.
     *
     * @param compacted whether compaction may remove batches of the log, or has removed some
     */
    static void save(Disk disk, MaintenanceTask.SaveProducers task, boolean compacted) throws IOException {
        Path log = task.log().path();
        if (!write(disk, SegmentName.path(log, task.offset(), SegmentName.SNAPSHOT), task.snapshot())) {
            return;
        }
        if (compacted) {
            flush(disk, log, task.offset());
        }
        deleteOld(disk, task.log(), compacted);
    }

    /** Returns false without space. An existing snapshot must survive a crash: the batches before it may be gone. */
    static boolean write(Disk disk, Path file, ByteBuffer snapshot) throws IOException {
        if (!disk.exists(file)) {
            return OptionalFiles.write(disk, file, snapshot);
        }
        try {
            CheckedFile.replace(disk, file, snapshot);
            return true;
        } catch (IOException e) {
            if (!DiskFault.isDiskFull(e)) {
                throw e;
            }
            return false; // recovery deletes the temporary file
        }
    }

    private static void deleteOld(Disk disk, LogState log, boolean compacted) throws IOException {
        List<Long> offsets = offsets(disk, log.path());
        long needed = compacted ? floor(offsets, Math.min(log.recoveryPoint().offset(), log.committed())) : -1;
        List<Segment> segments = log.segments().all();
        List<Long> old = offsets.subList(0, Math.max(0, offsets.size() - KEPT)).stream()
                .filter(offset ->
                        offset != needed && segments.stream().noneMatch(segment -> segment.baseOffset() == offset))
                .toList();
        if (needed >= 0 && !old.isEmpty()) {
            flush(disk, log.path(), needed); // a killed process may have left it in the page cache only
        }
        for (long offset : old) {
            disk.delete(SegmentName.path(log.path(), offset, SegmentName.SNAPSHOT));
        }
    }

    /**
     * The newest snapshot that recovery is certain to find and to use.
     *
     * @param offset -1 without one
     * @param firstOpen first offset of the transactions that are open at the snapshot
     * @param lastRecords the last record of each producer before the snapshot
     */
    public record Durable(long offset, long firstOpen, Map<Long, LastRecord> lastRecords) {
        private static final Durable NONE = new Durable(-1, Long.MAX_VALUE, Map.of());

        /** All transactions below this offset have ended, with markers below the snapshot. */
        public long decidedTo() {
            return Math.min(offset, firstOpen);
        }
    }

    /**
     * Flushes all snapshots, and returns the newest up to a limit.
     *
     * @param limit recovery may have to start from a snapshot up to here, to repair transaction indexes or after a truncation
     */
    public static Durable makeDurable(Disk disk, Path log, long limit, int maxProducers) throws IOException {
        Durable newest = Durable.NONE;
        for (long offset : offsets(disk, log)) {
            Path file = SegmentName.path(log, offset, SegmentName.SNAPSHOT);
            ProducerStates producers = new ProducerStates(maxProducers);
            if (ProducerSnapshot.read(CheckedFile.readAll(disk, file), producers)) {
                flush(disk, log, offset);
                newest = offset <= limit ? durable(offset, producers) : newest;
            }
        }
        return newest;
    }

    private static Durable durable(long offset, ProducerStates producers) {
        List<Long> open = producers.openTransactions();
        return new Durable(offset, open.isEmpty() ? Long.MAX_VALUE : open.getFirst(), producers.lastRecords());
    }
}
