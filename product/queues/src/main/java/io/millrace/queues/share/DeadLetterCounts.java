package io.millrace.queues.share;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts what became of the records that share groups with a dead-letter topic have given up. Safe for any thread.
 *
 * @param incomplete written without key, value and headers, because the record was deleted before
 * @param refused attempts after which records wait for an administrator
 * @param deleted offsets that the log deleted while a share group had not finished them. They get no letter
 */
public record DeadLetterCounts(
        LongAdder written, LongAdder incomplete, LongAdder dropped, LongAdder refused, LongAdder deleted) {
    public DeadLetterCounts() {
        this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }
}
