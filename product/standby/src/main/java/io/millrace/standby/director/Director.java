package io.millrace.standby.director;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.migration.MigrationException;
import io.millrace.protocol.ErrorMapping;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Runs the rounds of a link on a thread of its own, and keeps their result. Safe for any thread. */
public final class Director implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Director.class);
    private static final long ROUND_MS = 500;
    private static final long PROMOTION_ROUND_MS = 50;

    /** A failure is shown when it has lasted so long. An election on either side ends earlier. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A round that takes longer is waiting for a cluster. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final StandbyLink first;
    private final MetadataLog metadata;
    private final EffectiveConfig config;
    private final ShareStateStore queues;
    private final CopyChanges changes;
    private final Thread thread;
    private volatile Result result =
            new Result(false, StandbyStatus.UNKNOWN, List.of(), List.of(), "", System.nanoTime());
    private volatile boolean isClosed;

    // used by the thread
    private @Nullable Following following;
    private @Nullable PlannedSwitch planned;
    private String logged = "";

    /** @param succeededNanos the end of the last round without a failure, or the start of this director */
    private record Result(
            boolean hasSucceeded,
            long cutTimeMs,
            List<StandbyStatus.Topic> topics,
            List<String> groupsBehind,
            String failure,
            long succeededNanos) {}

    public Director(
            StandbyLink link,
            MetadataLog metadata,
            EffectiveConfig config,
            ShareStateStore queues,
            CopyChanges changes) {
        this.changes = changes;
        this.queues = queues;
        this.first = link;
        this.metadata = metadata;
        this.config = config;
        this.thread = Thread.ofPlatform().daemon().name("standby-director").unstarted(this::run);
        thread.start();
    }

    public StandbyStatus status() {
        Result last = result;
        long silentNanos = System.nanoTime() - last.succeededNanos();
        String problem = silentNanos > PATIENCE_NANOS ? last.failure() : "";
        if (problem.isEmpty() && silentNanos > SILENCE_NANOS) {
            problem = "The primary or this cluster does not answer. Check both, and the network between them.";
        }
        boolean follows = StandbyMarks.link(metadata.image())
                .filter(link -> link.phase() == StandbyLink.Phase.FOLLOWING)
                .isPresent();
        String state = !problem.isEmpty()
                ? StandbyStatus.STOPPED
                : last.hasSucceeded() ? StandbyStatus.FOLLOWING : StandbyStatus.STARTING;
        return new StandbyStatus(
                follows ? state : StandbyStatus.PROMOTING,
                first.primaryId(),
                first.primaryAddress(),
                new StandbyStatus.Selection(first.included(), first.excluded()),
                last.cutTimeMs() == StandbyStatus.UNKNOWN
                        ? StandbyStatus.UNKNOWN
                        : Math.max(0, metadata.clock().millis() - last.cutTimeMs()),
                problem,
                last.topics(),
                last.groupsBehind(),
                List.of(),
                StandbyStatus.NO_STANDBY.peer());
    }

    private void run() {
        try (var clusters = new Clusters(first, metadata, queues, changes)) {
            while (!isClosed) {
                Optional<StandbyLink> link = StandbyMarks.link(metadata.image());
                String failure = link.map(present -> attempt(clusters, present)).orElse("");
                publish(failure);
                boolean isUrgent = failure.isEmpty()
                        && link.filter(present -> present.phase() != StandbyLink.Phase.FOLLOWING)
                                .isPresent();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(isUrgent ? PROMOTION_ROUND_MS : ROUND_MS));
            }
        }
    }

    /** Returns the failure as a sentence, or empty text. */
    private String attempt(Clusters clusters, StandbyLink link) {
        try {
            switch (link.phase()) {
                case FOLLOWING -> {
                    planned = null;
                    following(clusters).round(link);
                }
                case SWITCHING -> {
                    planned = Objects.requireNonNullElseGet(
                            planned, () -> new PlannedSwitch(clusters, following(clusters)));
                    planned.round(link);
                }
                case STOPPED, FORCED -> new Promotion(clusters).release(link);
                case PROMOTED -> new Promotion(clusters).finish(link, config);
            }
            return "";
        } catch (RuntimeException e) {
            Throwable cause = ErrorMapping.cause(e);
            boolean isExpected = isClosed || cause instanceof KafkaException || cause instanceof MigrationException;
            LOG.atLevel(isExpected ? Level.DEBUG : Level.ERROR).setCause(e).log("A round of the standby has failed");
            String message =
                    Objects.toString(cause.getMessage(), cause.toString()).replaceFirst("\\.?\\s*$", ".");
            return cause instanceof MigrationException
                    ? message
                    : "A request to the primary or to this cluster has failed: " + message;
        }
    }

    private Following following(Clusters clusters) {
        if (following == null) {
            following = new Following(clusters, config, first);
            // The stored cut is known now, and the first round may wait for a lost primary.
            Result last = result;
            result = new Result(
                    false, following.cutTimeMs(), following.rows(), List.of(), last.failure(), last.succeededNanos());
        }
        return following;
    }

    private void publish(String failure) {
        Result last = result;
        boolean wasShown = !last.failure().isEmpty() && System.nanoTime() - last.succeededNanos() > PATIENCE_NANOS;
        if (!isClosed && wasShown && !failure.equals(logged)) {
            LOG.atLevel(failure.isEmpty() ? Level.INFO : Level.WARN)
                    .log("Standby: {}", failure.isEmpty() ? "It works again." : failure);
            logged = failure;
        }
        result = new Result(
                last.hasSucceeded() || failure.isEmpty(),
                following == null ? StandbyStatus.UNKNOWN : following.cutTimeMs(),
                following == null ? List.of() : following.rows(),
                following == null ? List.of() : following.groupsBehind(),
                failure,
                failure.isEmpty() ? System.nanoTime() : last.succeededNanos());
    }

    /** Does not wait. The thread uses no log, so it may be interrupted. */
    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
    }
}
