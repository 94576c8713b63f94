package io.millrace.broker.share;

import io.millrace.coordinator.share.delivery.AcquiredRange;
import io.millrace.storage.LogSlice;
import java.util.List;

/**
 * Records that a member has locked.
 *
 * @param records whole batches, which can contain other records, too. The caller releases or sends them
 */
public record AcquiredRecords(LogSlice records, List<AcquiredRange> ranges) {
    static final AcquiredRecords NONE = new AcquiredRecords(LogSlice.empty(), List.of());

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    public long count() {
        return ranges.stream()
                .mapToLong(range -> range.lastOffset() - range.firstOffset() + 1)
                .sum();
    }
}
