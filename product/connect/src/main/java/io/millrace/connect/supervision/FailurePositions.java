package io.millrace.connect.supervision;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.millrace.system.UntrustedText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.runtime.Herder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the offsets of a connector once for each failed run, without blocking. Safe for any thread. */
final class FailurePositions {
    private static final Logger LOG = LoggerFactory.getLogger(FailurePositions.class);
    private static final long READ_SECONDS_MAX = 60;

    private final Herder herder;
    private final Cache<Long, CompletableFuture<Position>> byRun =
            CacheBuilder.newBuilder().expireAfterAccess(Duration.ofMinutes(5)).build();

    FailurePositions(Herder herder) {
        this.herder = herder;
    }

    /** Empty until the offsets are read. */
    Optional<Position> find(String connector, TaskRun run) {
        CompletableFuture<Position> position = byRun.asMap().computeIfAbsent(run.id(), _ -> read(connector));
        return position.isDone() ? Optional.of(position.join()) : Optional.empty();
    }

    private CompletableFuture<Position> read(String connector) {
        var position = new CompletableFuture<Position>();
        herder.connectorOffsets(connector, (failure, found) -> {
            if (failure == null) {
                position.complete(Position.of(found.offsets()));
            } else {
                position.completeExceptionally(failure);
            }
        });
        return position.orTimeout(READ_SECONDS_MAX, TimeUnit.SECONDS).exceptionally(failure -> {
            LOG.warn(
                    "Cannot read the offsets of the failed connector {}, and assumes that it has none: {}",
                    UntrustedText.oneLine(connector),
                    UntrustedText.oneLine(failure.toString()));
            return Position.NONE;
        });
    }
}
