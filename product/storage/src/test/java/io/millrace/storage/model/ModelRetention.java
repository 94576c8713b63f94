package io.millrace.storage.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.Batches.Keyed;

/** What retention may delete from a log. */
record ModelRetention(LogModel model) {
    /** Checks that retention has deleted only old records. */
    void check(long startBefore, long start, long nowMs) {
        for (int offset = (int) startBefore; offset < start; offset++) {
            boolean mayBeCompacted = model.config.cleanup().compacts()
                    && (!isLastOfItsKey(offset) || model.transactions().isHidden(offset));
            if (!model.gaps.get(offset) && !mayBeCompacted) {
                assertThat(nowMs - model.records.get(offset).timestampMs())
                        .as("age of offset %d of %s, which retention has deleted", offset, model.partition)
                        .isGreaterThan(model.config.retentionMs());
            }
        }
    }

    private boolean isLastOfItsKey(int offset) {
        Keyed last = model.records.get(offset).record();
        return last.value() != null
                && model.records.stream()
                        .skip(offset + 1)
                        .noneMatch(later -> later.record().key().equals(last.key()));
    }
}
