package io.millrace.broker.slow;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.SlowBrokers;
import io.millrace.metadata.codec.ControllerRequestCodec;
import io.millrace.metadata.slow.WorkReport;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a report to the active controller once a second, while this broker replicates records. One thread calls it; nothing blocks. */
public final class WorkReporter {
    private static final Logger LOG = LoggerFactory.getLogger(WorkReporter.class);

    /** A little less than the longest rest of the timer, which would otherwise skip every other turn. */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(950);

    /** A broker usually applies a change of the metadata within milliseconds of the controller. */
    private static final long METADATA_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final int brokerId;
    private final WorkSources sources;
    private final Function<byte[], CompletableFuture<byte[]>> controller;
    private final RecentWork recent;
    private final NewReplicas newReplicas = new NewReplicas();

    private CompletableFuture<?> sent = CompletableFuture.completedFuture(null);
    private long lastNanos;
    private boolean isBusy;
    private OptionalLong behindSince = OptionalLong.empty();

    /** The version of the controller's image when it last answered that this broker is demoted; otherwise -1. */
    private volatile long demotedInVersion = -1;

    /** @param controller sends a request to the active controller */
    public WorkReporter(
            int brokerId, WorkSources sources, Function<byte[], CompletableFuture<byte[]>> controller, long nowNanos) {
        this.brokerId = brokerId;
        this.sources = sources;
        this.controller = controller;
        recent = new RecentWork(brokerId, nowNanos);
        lastNanos = nowNanos;
    }

    public void tick(ClusterImage image, long nowNanos) {
        if (image.version() >= demotedInVersion || SlowBrokers.isMarked(image, brokerId)) {
            behindSince = OptionalLong.empty();
        } else if (behindSince.isEmpty()) {
            behindSince = OptionalLong.of(nowNanos);
        }
        if (nowNanos - lastNanos < INTERVAL_NANOS) {
            return;
        }
        lastNanos = nowNanos;
        newReplicas.update(
                image.brokers().keySet().stream()
                        .collect(Collectors.toMap(
                                id -> id, id -> image.replicas().load(id).replicas())),
                nowNanos);
        WorkReport report = recent.add(sources, id -> isJudged(image, id), nowNanos);
        isBusy = report.waitMs().size() > report.rare().size();
        if (!report.waitMs().isEmpty() && sent.isDone()) {
            sent = controller
                    .apply(ControllerRequestCodec.workReport(report))
                    .thenAccept(response -> demotedInVersion = ControllerRequestCodec.workReportResponse(response))
                    .whenComplete((_, failure) -> {
                        if (failure != null) {
                            LOG.debug("The controller has not answered the report of this broker's work", failure);
                        }
                    });
        }
    }

    /** The waits of a demoted broker always count, because they decide when it returns. */
    private boolean isJudged(ClusterImage image, int other) {
        return (other == brokerId || image.isActiveBroker(other))
                && (IntStream.of(brokerId, other).noneMatch(newReplicas::keepBusy)
                        || IntStream.of(brokerId, other).anyMatch(id -> SlowBrokers.isMarked(image, id)));
    }

    /** Whether the timer may rest. */
    public boolean isIdle() {
        return !isBusy && behindSince.isEmpty();
    }

    /** Whether this broker is demoted, but its slow disk keeps it from learning which brokers now lead its partitions. */
    public boolean hasOutdatedLeaders() {
        return behindSince.isPresent() && lastNanos - behindSince.getAsLong() >= METADATA_DELAY_NANOS;
    }
}
