package io.millrace.standby.director;

import io.millrace.api.restore.TakeCutCall;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.metadata.TopicImage;
import io.millrace.migration.MigrationException;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.protocol.ErrorMapping;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.OperationNotAttemptedException;
import org.jspecify.annotations.Nullable;

/**
 * Asks the primary for cuts, one at a time. A cut waits long for a partition that is not available, and the director has to measure the lag
 * meanwhile. Used by the director's thread.
 */
final class CutRequest {
    private static final long WAIT_MS = 1_000;

    private final Clusters clusters;
    private @Nullable CompletableFuture<Taken> running;

    /** The last failure, which stands until a request succeeds. */
    private @Nullable RuntimeException failure;

    /**
     * @param topicIds those of this cluster's topics at the time, by name
     * @param stable the primary's last stable offsets before the cut, which has the markers of all earlier records
     * @param timeMs the time of day of the request
     */
    record Taken(TakeCutCall.Cut cut, Map<String, Uuid> topicIds, Map<TopicPartition, Long> stable, long timeMs) {}

    CutRequest(Clusters clusters) {
        this.clusters = clusters;
    }

    /** Lets the next cut be one that is requested from now on. */
    void discard() {
        running = null;
    }

    /** Requests a cut unless one is on its way, and returns it if it arrives soon. */
    Optional<Taken> poll(List<TopicImage> copies, Primary primary) {
        CompletableFuture<Taken> request = running == null ? start(copies, primary) : running;
        request.handle((_, _) -> true)
                .completeOnTimeout(false, WAIT_MS, TimeUnit.MILLISECONDS)
                .join();
        boolean isDone = request.isDone();
        running = isDone ? null : request;
        if (isDone) {
            failure = request.isCompletedExceptionally() ? explain(ErrorMapping.cause(request.exceptionNow())) : null;
        }
        if (failure != null) {
            throw failure;
        }
        return isDone ? Optional.of(request.resultNow()) : Optional.empty();
    }

    private CompletableFuture<Taken> start(List<TopicImage> copies, Primary primary) {
        long timeMs = clusters.metadata.clock().millis();
        var request = new TakeCutCall.Request(copies.stream()
                .map(topic -> Objects.requireNonNull(primary.topics().get(topic.name()))
                        .id())
                .toList());
        Map<String, Uuid> topicIds = copies.stream().collect(Collectors.toMap(TopicImage::name, TopicImage::id));
        ClusterLogs source = clusters.primary();
        return CompletableFuture.supplyAsync(
                () -> {
                    Map<TopicPartition, Long> stable =
                            Clusters.ends(source, Clusters.partitions(copies), IsolationLevel.READ_COMMITTED);
                    return new Taken(source.admin().call(TakeCutCall.TYPE, request), topicIds, stable, timeMs);
                },
                Thread.ofPlatform().daemon().name("standby-cut")::start);
    }

    private static RuntimeException explain(Throwable cause) {
        if (cause instanceof OperationNotAttemptedException) {
            return new MigrationException(
                    "Records are copied, but the offsets of groups wait for a partition of the primary. "
                            + cause.getMessage(),
                    cause);
        }
        return cause instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(cause);
    }
}
