package io.millrace.broker.share;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts what became of the records that share groups with a dead-letter topic have given up. Safe for any thread.
 *
 * @param incomplete written without the key, value and headers that the group wants copied
 * @param deleted offsets that the log deleted while a share group had not finished them. They get no letter
 */
public record DeadLetterCounts(LongAdder written, LongAdder incomplete, LongAdder dropped, LongAdder deleted) {
    public DeadLetterCounts() {
        this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }
}
