package io.millrace.storage.model;

import io.millrace.storage.Batches.Keyed;

/** A record of a {@link LogModel}, with the epoch of its batch and the time when it was sent. */
record ModelRecord(Keyed record, int epoch, long sentMs) {
    long timestampMs() {
        return record.timestampMs();
    }
}
