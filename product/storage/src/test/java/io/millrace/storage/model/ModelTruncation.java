package io.millrace.storage.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.LogPosition;
import java.util.concurrent.CompletableFuture;

/**
 * A truncation of a log that was requested.
 *
 * @param restarts whether all records are deleted, and the log continues at the offset
 * @param result completes with the log's new end
 */
record ModelTruncation(long offset, boolean restarts, CompletableFuture<LogPosition> result) {
    /** Returns where the log ends after the truncation, if nothing is appended meanwhile. */
    long endOf(LogModel model) {
        if (restarts) {
            return offset;
        }
        return model.batches.stream()
                .filter(batch -> batch.baseOffset() < offset && offset <= batch.lastOffset())
                .findFirst()
                .map(ModelBatch::baseOffset)
                .orElse(Math.min(offset, model.end()));
    }

    boolean isPending() {
        return !result.isDone();
    }

    void checkEnd(LogModel model, long end) {
        assertThat(end)
                .as("end of %s, truncated to %d", model.partition, offset)
                .isEqualTo(endOf(model));
    }
}
