package io.millrace.storage.log;

import io.millrace.storage.LogPosition;
import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.disk.CorruptFileException;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.segment.MaxTimestamp;
import io.millrace.system.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checkpoint of a log directory: for each log its start offset, its recovery point and its leader epochs. A
 * {@link CheckedFile} with these contents:
 *
 * <pre>
 *  0  4  number of logs, then for each:
 *  0  16 topic id
 * 16  4  partition
 * 20  8  local start offset
 * 28  8  recovery point: offset
 * 36  8                  base offset of its segment
 * 44  4                  position in its segment
 * 48  8  offset up to which that segment's indexes are on disk, -1: none
 * 56  2  length of the topic's name in UTF-8
 * 58  4  number of leader epochs
 * 62     topic's name
 *        leader epochs: 4 epoch, 8 offset of its first record
 *
 * then for each log, in the same order (missing in files older than 2026-12-17):
 *  0  8  committed offset
 *
 * then for each log (missing in files older than feature level 3):
 *  0  8  largest timestamp in the recovery point's segment when the checkpoint was written
 *  8  8  last offset of the first batch with it, -1 if unknown
 *
 * then for each log (older files have it only if a log has evicted records):
 *  0  8  log start offset
 *
 * then for each log (missing in files older than feature level 9):
 *  0     an {@link ExpectedEnd}
 *
 * then (missing in the same files):
 *  0  8  generation, see {@link CheckpointFile}
 * </pre>
 *
 * While few of many logs change, only their entries are written, to {@code checkpoint-changes}. That file has the same format. In the place of
 * the generation it has the CRC-32C of the checkpoint's contents, and with any other checkpoint it is ignored.
 */
public final class Checkpoint {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpoint.class);
    private static final CheckedFile FORMAT = new CheckedFile(0x4d4c4350, (short) 1);
    private static final int FIXED = 62;
    private static final int EPOCH = 12;
    private static final int COMMITTED = 8;
    private static final int MAX_TIMESTAMP = 16;
    private static final int LOG_START = 8;

    private Checkpoint() {}

    /**
     * The entry of one log.
     *
     * @param recoveryPoint everything before it is on disk; recovery checks what lies behind it
     * @param indexedOffset offset up to which the indexes of the recovery point's segment are on disk, -1 for none
     * @param maxTimestamp largest timestamp in that segment
     * @param committed the high watermark that the log was last told
     */
    public record Point(
            LogStart start,
            LogPosition recoveryPoint,
            long indexedOffset,
            MaxTimestamp maxTimestamp,
            long committed,
            LeaderEpochs epochs,
            ExpectedEnd expected) {
        public Point(
                LogStart start, LogPosition recoveryPoint, long indexedOffset, long committed, LeaderEpochs epochs) {
            this(start, recoveryPoint, indexedOffset, MaxTimestamp.NONE, committed, epochs, ExpectedEnd.UNKNOWN);
        }

        /** Returns the offset before which no crash can have removed a record, -1 if unknown. */
        public long flushedOffset() {
            return Math.max(recoveryPoint.offset(), expected.offset());
        }

        /** Returns what a log with this end has lost, now or earlier. */
        public LostEnd lostBehind(long endOffset) {
            LostEnd earlier = expected.lost();
            return (earlier.offset() >= flushedOffset() ? earlier : new LostEnd(flushedOffset(), epochs))
                    .behind(endOffset);
        }

        public Point expecting(ExpectedEnd end) {
            return new Point(start, recoveryPoint, indexedOffset, maxTimestamp, committed, epochs, end);
        }

        public Point withLostEnd(LostEnd lost) {
            return expecting(new ExpectedEnd(expected.offset(), expected.transactionsChecksum(), lost));
        }

        public Point committedTo(long offset) {
            return new Point(start, recoveryPoint, indexedOffset, maxTimestamp, offset, epochs, expected);
        }

        public Point startingAt(LogStart changed) {
            return new Point(changed, recoveryPoint, indexedOffset, maxTimestamp, committed, epochs, expected);
        }

        private Point with(MaxTimestamp known) {
            return new Point(start, recoveryPoint, indexedOffset, known, committed, epochs, expected);
        }
    }

    /** The entry of a log that has none. */
    public static final Point NOTHING_KNOWN =
            new Point(LogStart.at(0), new LogPosition(-1, -1, 0), -1, 0, LeaderEpochs.NONE);

    /** @param generation 0 if the file has none */
    record Contents(Map<TopicIdPartition, Point> points, long generation) {}

    static Path changesOf(Path file) {
        return file.resolveSibling(file.getFileName() + "-changes");
    }

    /** Returns the checksum of the contents. */
    static int write(Disk disk, Path file, Map<TopicIdPartition, Point> points, long generation) throws IOException {
        Map<TopicIdPartition, Point> copy = new HashMap<>(points);
        Map<String, byte[]> names = new HashMap<>();
        int size = Integer.BYTES + Long.BYTES;
        for (Entry<TopicIdPartition, Point> entry : copy.entrySet()) {
            String topic = entry.getKey().topic();
            size += FIXED
                    + COMMITTED
                    + MAX_TIMESTAMP
                    + names.computeIfAbsent(topic, t -> t.getBytes(StandardCharsets.UTF_8)).length;
            size += LOG_START + entry.getValue().expected().sizeInBytes();
            size += EPOCH * entry.getValue().epochs().starts().size();
        }
        ByteBuffer contents = ByteBuffer.allocate(size).putInt(copy.size());
        for (Entry<TopicIdPartition, Point> entry : copy.entrySet()) {
            TopicIdPartition log = entry.getKey();
            put(contents, log, entry.getValue(), names.getOrDefault(log.topic(), new byte[0]));
        }
        copy.values().forEach(point -> contents.putLong(point.committed()));
        copy.values()
                .forEach(point -> contents.putLong(point.maxTimestamp().timestampMs())
                        .putLong(point.maxTimestamp().offset()));
        copy.values().forEach(point -> contents.putLong(point.start().offset()));
        copy.values().forEach(point -> point.expected().writeTo(contents));
        FORMAT.write(disk, file, contents.putLong(generation).flip());
        return Crc32c.of(contents);
    }

    private static void put(ByteBuffer contents, TopicIdPartition log, Point point, byte[] name) {
        contents.putLong(log.topicId().getMostSignificantBits())
                .putLong(log.topicId().getLeastSignificantBits())
                .putInt(log.partition())
                .putLong(point.start().localOffset())
                .putLong(point.recoveryPoint().offset())
                .putLong(point.recoveryPoint().segmentBaseOffset())
                .putInt(point.recoveryPoint().position())
                .putLong(point.indexedOffset())
                .putShort((short) name.length)
                .putInt(point.epochs().starts().size())
                .put(name);
        for (LeaderEpochs.Start start : point.epochs().starts()) {
            contents.putInt(start.epoch()).putLong(start.offset());
        }
    }

    /**
     * Reads a checkpoint. Returns an empty map if the file does not exist.
     *
     * @throws CorruptFileException if the file is damaged
     */
    public static Map<TopicIdPartition, Point> read(Disk disk, Path file) throws IOException {
        return readContents(disk, file).points();
    }

    static Contents readContents(Disk disk, Path file) throws IOException {
        Optional<ByteBuffer> bytes = FORMAT.read(disk, file);
        if (bytes.isEmpty()) {
            return new Contents(new HashMap<>(), 0);
        }
        int checksum = Crc32c.of(bytes.get());
        Contents all = parse(bytes.get());
        try {
            FORMAT.read(disk, changesOf(file))
                    .filter(ByteBuffer::hasRemaining)
                    .map(Checkpoint::parse)
                    .filter(changes -> changes.generation() == checksum)
                    .ifPresent(changes -> all.points().putAll(changes.points()));
        } catch (CorruptFileException e) {
            LOG.warn("{}. More of the logs is checked when they are opened", e.getMessage());
        }
        return all;
    }

    private static Contents parse(ByteBuffer contents) {
        Map<TopicIdPartition, Point> points = new HashMap<>();
        int count = contents.getInt();
        List<TopicIdPartition> logs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            logs.add(read(contents, points));
        }
        if (contents.hasRemaining()) {
            logs.forEach(log -> points.computeIfPresent(log, (same, point) -> point.committedTo(contents.getLong())));
        }
        if (contents.hasRemaining()) {
            logs.forEach(log -> points.computeIfPresent(
                    log, (same, point) -> point.with(new MaxTimestamp(contents.getLong(), contents.getLong()))));
        }
        if (contents.hasRemaining()) {
            logs.forEach(log -> points.computeIfPresent(
                    log,
                    (same, point) -> point.startingAt(
                            new LogStart(contents.getLong(), point.start().localOffset()))));
        }
        if (contents.hasRemaining()) {
            logs.forEach(
                    log -> points.computeIfPresent(log, (same, point) -> point.expecting(ExpectedEnd.read(contents))));
        }
        return new Contents(points, contents.hasRemaining() ? contents.getLong() : 0);
    }

    private static TopicIdPartition read(ByteBuffer contents, Map<TopicIdPartition, Point> into) {
        Uuid topicId = new Uuid(contents.getLong(), contents.getLong());
        int partition = contents.getInt();
        long start = contents.getLong();
        LogPosition point = new LogPosition(contents.getLong(), contents.getLong(), contents.getInt());
        long indexed = contents.getLong();
        byte[] name = new byte[contents.getShort()];
        LeaderEpochs.Start[] epochs = new LeaderEpochs.Start[contents.getInt()];
        contents.get(name);
        for (int i = 0; i < epochs.length; i++) {
            epochs[i] = new LeaderEpochs.Start(contents.getInt(), contents.getLong());
        }
        TopicIdPartition log = new TopicIdPartition(topicId, partition, new String(name, StandardCharsets.UTF_8));
        into.put(log, new Point(LogStart.at(start), point, indexed, 0, new LeaderEpochs(List.of(epochs))));
        return log;
    }
}
