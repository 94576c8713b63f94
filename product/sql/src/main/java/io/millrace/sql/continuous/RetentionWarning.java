package io.millrace.sql.continuous;

import com.google.common.base.Suppliers;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Warns once if rows, which have the times of their input, are already beyond the retention of the output. */
final class RetentionWarning {
    /** Younger rows cause no request for the topic's configuration. */
    private static final long AGE_MIN_MS = TimeUnit.MINUTES.toMillis(10);

    private final String topic;
    private final Supplier<Long> retentionMs;
    private final Notices notices;
    private boolean hasWarned;

    /** @param retentionMs negative if the timestamps of rows do not limit the retention */
    RetentionWarning(String topic, Supplier<Long> retentionMs, Notices notices) {
        this.topic = topic;
        this.retentionMs = Suppliers.memoize(retentionMs::get);
        this.notices = notices;
    }

    void check(long ageMs) {
        if (!hasWarned && ageMs > AGE_MIN_MS && retentionMs.get() >= 0 && ageMs > retentionMs.get()) {
            hasWarned = true;
            notices.once(
                    "Rows have the times of their input, and some are so old that the retention of '" + topic
                            + "' can delete them at once. To keep them, run the query with a new --group into a topic with a longer retention.ms.");
        }
    }
}
