package io.millrace.storage.compact;

import io.millrace.storage.partition.SegmentedLog;
import io.millrace.system.IoSupplier;
import java.io.IOException;
import org.apache.kafka.common.errors.CorruptRecordException;

/** Compaction cannot read a range of a log, or has found it invalid. A check of the range shows whether it is damaged. */
final class UnreadableLogException extends IOException {
    private static final long serialVersionUID = 1;

    private final long fromOffset;
    private final Exception failure;

    /** @param fromOffset the first offset that may be affected */
    UnreadableLogException(long fromOffset, Exception failure) {
        super("cannot read the log from offset " + fromOffset + " on: " + failure.getMessage(), failure);
        this.fromOffset = fromOffset;
        this.failure = failure;
    }

    /** Runs a read, so that its failure is not taken for that of a write. */
    static <T> T reading(long fromOffset, IoSupplier<T> read) throws UnreadableLogException {
        try {
            return read.get();
        } catch (IOException | CorruptRecordException e) {
            throw new UnreadableLogException(fromOffset, e);
        }
    }

    /** Has the log checked. */
    void report(SegmentedLog log) {
        log.volume().failedToRead(log.partition(), fromOffset, Long.MAX_VALUE, failure);
    }
}
