package io.millrace.tables.commit;

import io.millrace.tables.TableException;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides whether a topic continues a table, so that no record is skipped or repeated. Pure.
 *
 * @param starts the first offset of each partition
 * @param ends the end of its committed records
 * @param found the marks of the last committed records that the topic has from the table's last record up to its next offset
 */
public record StartRules(
        String topic,
        String clusterId,
        String topicId,
        boolean isCompacted,
        Map<Integer, Long> starts,
        Map<Integer, Long> ends,
        Map<Integer, TableProgress.Mark> found) {
    public static final String ACCEPT_LOSS = "run the command once with --accept-loss, without --submit.";

    /**
     * Returns the progress from which to continue.
     *
     * @param acceptsLoss continues at the first record that the topic has, if the next one of the table is gone
     * @throws TableException if records would be skipped or repeated
     */
    public TableProgress resume(TableProgress table, boolean acceptsLoss) {
        Map<Integer, TableProgress.Mark> marks = new HashMap<>(table.marks());
        if (!marks.isEmpty() && !isSameTopic(table)) {
            if (!acceptsLoss && marks.values().stream().anyMatch(mark -> mark.next() > 0)) {
                String cause = table.clusterId().equals(clusterId)
                        ? "it was created again"
                        : "it belongs to another cluster, or a forced failover has lost the table's last records";
                throw TableException.stopped(
                        "The topic '" + topic + "' does not continue the records of the table: " + cause
                                + ". Create a table with another name. To add all its records to this one, also those that it has already, "
                                + ACCEPT_LOSS);
            }
            marks.clear();
        }
        marks.forEach(this::requireSameLog);
        if (marks.isEmpty()
                && starts.equals(ends)) { // no commit will follow until records come, and retention may be faster
            starts.forEach((partition, start) -> marks.put(partition, TableProgress.Mark.at(start)));
        }
        if (!marks.isEmpty()) {
            starts.forEach((partition, start) -> {
                long next = marks.computeIfAbsent(partition, _ -> TableProgress.Mark.at(0))
                        .next();
                if (next < start && !acceptsLoss) {
                    throw TableException.stopped("Offsets " + next + " to " + (start - 1) + " of " + topic + '-'
                            + partition + " were deleted before they reached the table. To continue without them, "
                            + ACCEPT_LOSS);
                }
                if (next < start) {
                    marks.put(partition, TableProgress.Mark.at(start));
                }
            });
        }
        return new TableProgress(clusterId, topicId, marks, table.deadLetters());
    }

    /** The copy of a topic in another cluster may have another id, so there its records decide. */
    private boolean isSameTopic(TableProgress table) {
        return table.topicId().equals(topicId)
                || (!table.clusterId().equals(clusterId)
                        && table.marks().entrySet().stream()
                                .anyMatch(mark -> hasLastRecord(mark.getKey(), mark.getValue())));
    }

    private boolean hasLastRecord(int partition, TableProgress.Mark mark) {
        TableProgress.Mark present = found.get(partition);
        return present != null && present.movedTo(mark.next()).equals(mark);
    }

    private void requireSameLog(int partition, TableProgress.Mark mark) {
        boolean mayBeDeleted =
                !found.containsKey(partition) && (mark.last() < starts.getOrDefault(partition, 0L) || isCompacted);
        if (ends.getOrDefault(partition, 0L) < mark.next() || !(mayBeDeleted || hasLastRecord(partition, mark))) {
            throw TableException.stopped(
                    "The table has " + topic + '-' + partition + " up to offset " + (mark.next() - 1)
                            + ", but the topic has lost those last records, as it can in a forced failover. New records at their offsets would be"
                            + " skipped. The table stays readable. Create a table with another name.");
        }
    }
}
