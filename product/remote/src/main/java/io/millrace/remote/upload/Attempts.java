package io.millrace.remote.upload;

import io.millrace.remote.upload.UploadStatus.Failure;
import io.millrace.system.Backoff;
import org.jspecify.annotations.Nullable;

/** Tracks the failures of one repeated task since its last success. Changed on the loop; any thread may read the failure. */
final class Attempts {
    private static final Backoff BACKOFF = new Backoff(100, 30_000);

    private long pauseMs;
    private volatile @Nullable Failure failure;

    /** Returns the time until the next attempt, which doubles up to a limit. */
    long nextPauseMs(long limitMs) {
        pauseMs = BACKOFF.nextMs(pauseMs);
        return Math.min(pauseMs, limitMs);
    }

    void failed(Failure latest) {
        failure = latest;
    }

    void succeeded() {
        pauseMs = 0;
        failure = null;
    }

    @Nullable
    Failure failure() {
        return failure;
    }
}
