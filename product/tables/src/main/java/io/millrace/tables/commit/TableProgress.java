package io.millrace.tables.commit;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import io.millrace.tables.TableException;
import io.millrace.tables.TableKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.util.PropertyUtil;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * The part of a topic that a snapshot has.
 *
 * @param marks by partition. Empty before the first commit of a topic that had records at the start
 * @param deadLetters the records within that part that are dead letters instead of rows
 */
public record TableProgress(String clusterId, String topicId, Map<Integer, Mark> marks, long deadLetters) {
    public static final TableProgress NONE = new TableProgress("", "", Map.of(), 0);

    /**
     * The position in one partition. Its last record shows whether a log is still the one that was read.
     *
     * @param next the first offset that the table lacks
     * @param last the offset of the last record before it, or -1
     */
    public record Mark(long next, long last, int checksum) {
        public static Mark at(long next) {
            return new Mark(next, -1, 0);
        }

        public static Mark after(ConsumerRecord<byte[], byte[]> entry) {
            var sum = new CRC32C();
            sum.update(Longs.toByteArray(entry.timestamp()));
            sum.update(Objects.requireNonNullElse(entry.key(), new byte[0]));
            sum.update(Objects.requireNonNullElse(entry.value(), new byte[0]));
            return new Mark(entry.offset() + 1, entry.offset(), (int) sum.getValue());
        }

        public Mark movedTo(long offset) {
            return new Mark(offset, last, checksum);
        }
    }

    public boolean hasLastRecord() {
        return marks.values().stream().anyMatch(mark -> mark.last() >= 0);
    }

    /** Takes the newest snapshot of Millrace on the main branch, which follows a rollback. If another tool has expired all, the properties remain. */
    public static TableProgress of(TableMetadata table) {
        return parse(newestOwn(table).map(Snapshot::summary).orElse(table.properties()));
    }

    /** Returns true if the offsets come from the properties, although the table has fewer rows than it had with them. */
    public static boolean mayBeRolledBack(TableMetadata table) {
        return newestOwn(table).isEmpty() && rows(table.currentSnapshot()) < table.propertyAsLong(TableKeys.ROWS, 0);
    }

    static long rows(@Nullable Snapshot snapshot) {
        return snapshot == null
                ? 0
                : PropertyUtil.propertyAsLong(snapshot.summary(), SnapshotSummary.TOTAL_RECORDS_PROP, 0);
    }

    private static Optional<Snapshot> newestOwn(TableMetadata table) {
        Snapshot snapshot = table.currentSnapshot();
        while (snapshot != null && !snapshot.summary().containsKey(TableKeys.TOPIC_ID)) {
            snapshot = snapshot.parentId() == null ? null : table.snapshot(snapshot.parentId());
        }
        return Optional.ofNullable(snapshot);
    }

    private static TableProgress parse(Map<String, String> fields) {
        Map<Integer, Mark> marks = new HashMap<>();
        for (String mark : Splitter.on(' ').omitEmptyStrings().split(fields.getOrDefault(TableKeys.OFFSETS, ""))) {
            if (!mark.matches("\\d{1,9}:\\d{1,18}:\\d{1,18}:\\p{XDigit}{1,8}")) {
                throw TableException.stopped("The table has '" + mark + "' in " + TableKeys.OFFSETS
                        + ", which this version cannot read." + " Use the version of Millrace that has written it.");
            }
            List<String> parts = Splitter.on(':').splitToList(mark);
            long next = Long.parseLong(parts.get(1));
            marks.put(
                    Integer.valueOf(parts.get(0)),
                    new Mark(next, next - Long.parseLong(parts.get(2)), Integer.parseUnsignedInt(parts.get(3), 16)));
        }
        return new TableProgress(
                fields.getOrDefault(TableKeys.CLUSTER_ID, ""),
                fields.getOrDefault(TableKeys.TOPIC_ID, ""),
                marks,
                PropertyUtil.propertyAsLong(fields, TableKeys.DEAD_LETTERS, 0));
    }

    /** A mark is {@code partition:next:distance to the last record:checksum}. */
    Map<String, String> fields() {
        String offsets = new TreeMap<>(marks)
                .entrySet().stream()
                        .map(each -> each.getKey() + ":" + each.getValue().next() + ':'
                                + (each.getValue().next() - each.getValue().last()) + ':'
                                + Integer.toHexString(each.getValue().checksum()))
                        .collect(Collectors.joining(" "));
        return Map.of(
                TableKeys.CLUSTER_ID, clusterId,
                TableKeys.TOPIC_ID, topicId,
                TableKeys.OFFSETS, offsets,
                TableKeys.DEAD_LETTERS, Long.toString(deadLetters));
    }
}
