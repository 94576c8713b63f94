package io.millrace.queues.share;

import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.queues.delivery.DeadLetters;
import io.millrace.replication.partition.Partition;
import io.millrace.system.Backoff;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Writes the dead letters of one share-partition in the background, one round at a time. A failed round ends only after a back-off. Its owner calls
 * it from one thread at a time.
 */
final class DeadLetterTask {
    private static final Backoff BACKOFF = new Backoff(500, 30_000);

    private final ShareEnvironment environment;
    private final SharePartitionKey key;
    private final Partition source;
    private final Consumer<List<DeadLetters>> onWritten;
    private final Runnable onEnded;
    private volatile String refusal = "";
    private boolean isRunning;

    /** Only the running round uses it. */
    private long backoffMs;

    /** @param onEnded has to call {@link #clear} */
    DeadLetterTask(
            ShareEnvironment environment,
            SharePartitionKey key,
            Partition source,
            Consumer<List<DeadLetters>> onWritten,
            Runnable onEnded) {
        this.environment = environment;
        this.key = key;
        this.source = source;
        this.onWritten = onWritten;
        this.onEnded = onEnded;
    }

    boolean isRunning() {
        return isRunning;
    }

    /** Why the letters wait for an administrator; empty if none do. */
    String refusal() {
        return isRunning ? refusal : "";
    }

    /** @param reasons by offset */
    void start(List<DeadLetters> letters, Map<Long, String> reasons) {
        isRunning = true;
        environment.deadLetterWriters().execute(() -> write(letters, reasons));
    }

    void clear() {
        isRunning = false;
    }

    private void write(List<DeadLetters> letters, Map<Long, String> reasons) {
        List<DeadLetters> finished = new ArrayList<>();
        boolean isComplete = new DeadLetterWriter(
                        environment, key, source, reasons, finished::add, reason -> refusal = reason)
                .write(letters);
        if (!finished.isEmpty()) {
            onWritten.accept(finished);
        }
        backoffMs = isComplete ? 0 : BACKOFF.nextMs(backoffMs);
        if (isComplete) {
            onEnded.run();
        } else {
            var _ = environment
                    .timer()
                    .schedule(backoffMs, () -> environment.blocking().execute(onEnded));
        }
    }
}
