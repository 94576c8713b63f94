package io.millrace.admin;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Deletion;
import io.millrace.storage.LogStore.RetentionHold;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/**
 * Delays {@code retention.ms} in a restored topic. The settings of a deleted topic cannot change, so {@link UndeleteOperation} can set a
 * longer retention only after the restore. The metadata has no time of the restore, so the delay starts when this broker first is about to
 * delete its records by age. Safe for any thread.
 */
public final class RestoredTopicHold {
    static final Duration DELAY = Duration.ofMinutes(10);

    private final Supplier<ClusterImage> image;
    private final LongSupplier nanos;

    /** By the id of a restored topic. Guarded by this object. */
    private final Map<Uuid, Delay> delays = new HashMap<>();

    /** @param deletedMs tells this restore from an earlier one of the same topic */
    private record Delay(long deletedMs, long sinceNanos) {}

    public RestoredTopicHold(Supplier<ClusterImage> image, LongSupplier nanos) {
        this.image = image;
        this.nanos = nanos;
    }

    /** Returns a hold that has all records of a topic during its delay, and otherwise those of the other hold. */
    public RetentionHold before(RetentionHold other) {
        return partition ->
                isDelayed(partition.topicId()) ? CompletableFuture.completedFuture(0L) : other.heldFrom(partition);
    }

    private synchronized boolean isDelayed(Uuid topicId) {
        ClusterImage present = image.get();
        List<Deletion> deletions = present.deleted().deletionsOf(topicId);
        if (deletions.isEmpty()) {
            return false;
        }
        long deletedMs = deletions.getLast().timeMs();
        Delay delay = delays.get(topicId);
        if (delay == null || delay.deletedMs() != deletedMs) {
            delays.keySet().removeIf(id -> present.topic(id).isEmpty());
            delay = new Delay(deletedMs, nanos.getAsLong());
            delays.put(topicId, delay);
        }
        return nanos.getAsLong() - delay.sinceNanos() < DELAY.toNanos();
    }
}
