package io.millrace.simulation.check;

import io.millrace.simulation.check.SimulatedRecords.ReadRecord;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Checks that each {@code read_committed} pass over one partition returns the same values. */
public final class CommittedValues {
    private final Violations violations;
    private final Consumer<String> onFirstRead;
    private final NavigableMap<Long, String> values = new TreeMap<>();
    private long endOffset;

    public CommittedValues(Violations violations, Consumer<String> onFirstRead) {
        this.violations = violations;
        this.onFirstRead = onFirstRead;
    }

    /** An application got these records for a range of offsets. The offsets before the range were read before. */
    public void onRead(long from, long to, List<ReadRecord> records) {
        Map<Long, String> read = new TreeMap<>();
        for (ReadRecord record : records) {
            read.put(record.offset(), record.value());
            if (record.offset() >= endOffset) {
                values.put(record.offset(), record.value());
                onFirstRead.accept(record.value());
            }
        }
        endOffset = Math.max(endOffset, to);
        Map<Long, String> known = values.subMap(from, to);
        if (!read.equals(known)) {
            violations.add(
                    read.size() > known.size()
                            ? Invariant.NO_UNCOMMITTED_RECORD_READ
                            : Invariant.COMMITTED_TRANSACTIONS_ARE_COMPLETE,
                    "a consumer has read %s, where an earlier one has read %s",
                    read,
                    known);
        }
    }
}
