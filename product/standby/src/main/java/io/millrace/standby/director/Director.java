package io.millrace.standby.director;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.migration.MigrationException;
import io.millrace.protocol.ErrorMapping;
import io.millrace.standby.link.LinkLogins;
import io.millrace.standby.machine.Findings;
import io.millrace.standby.machine.Moment;
import io.millrace.standby.machine.StandbyStateMachine;
import io.millrace.standby.machine.StatusReport;
import io.millrace.standby.machine.Step;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Runs the rounds of a {@link StandbyStateMachine} on a thread of its own, and keeps their findings. Safe for any thread. */
public final class Director implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Director.class);
    private static final long LOGINS_INTERVAL_MS = 30_000;

    private final StandbyLink link;
    private final MetadataLog metadata;
    private final Thread thread;
    private final EndWatch ends;
    private volatile Findings findings;
    private volatile boolean isClosed;

    // used by the thread
    private final StandbyStateMachine machine;
    private String logged = "";
    private long loginsDueMs = Long.MIN_VALUE;

    /** @param link see {@link StandbyMarks#linkOrFormer} */
    public Director(
            StandbyLink link,
            MetadataLog metadata,
            EffectiveConfig config,
            ShareStateStore queues,
            CopyChanges changes) {
        this.link = link;
        this.metadata = metadata;
        this.machine = new StandbyStateMachine(config, link, now(metadata));
        this.findings = machine.findings();
        var watched = new Clusters(link, metadata, changes);
        this.ends = new EndWatch(
                () -> findings,
                partitions -> StandbyMarks.link(metadata.image()).isEmpty()
                        ? Map.of()
                        : new LogSteps(watched).offsets(Step.Side.OWN, Step.Bound.END, partitions),
                watched::close);
        this.thread = Thread.ofPlatform().daemon().name("standby-director").unstarted(() -> run(queues, changes));
        thread.start();
    }

    public static Moment now(MetadataLog metadata) {
        return new Moment(
                metadata.image(),
                metadata.clock().millis(),
                metadata.clock().expiryMs(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    public StandbyStatus status() {
        return StatusReport.of(now(metadata), ends.latest());
    }

    private void run(ShareStateStore queues, CopyChanges changes) {
        try (var clusters = new Clusters(link, metadata, changes)) {
            var steps = new StepExecutor(clusters, new GroupSteps(clusters, queues), new TopicSteps(clusters, changes));
            Step step = Step.End.AGAIN;
            while (!isClosed) {
                step = advance(steps, step);
                findings = machine.findings();
            }
        }
    }

    private Step advance(StepExecutor steps, Step step) {
        try {
            if (step instanceof Step.End end) {
                if (end.problem().isEmpty() && !end.equals(Step.End.AGAIN)) {
                    testLoginsIfDue();
                }
                logChange();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(end.pauseMs()));
                return machine.begin(now(metadata));
            }
            Supplier<Step> next = steps.execute(step);
            return machine.resume(now(metadata), next);
        } catch (RuntimeException e) {
            return fail(step, e);
        }
    }

    private Step fail(Step step, RuntimeException failure) {
        Throwable cause = ErrorMapping.cause(failure);
        boolean isExpected = isClosed || cause instanceof KafkaException || cause instanceof MigrationException;
        LOG.atLevel(isExpected ? Level.DEBUG : Level.ERROR).setCause(failure).log("A round of the standby has failed");
        String message = Objects.toString(cause.getMessage(), cause.toString()).replaceFirst("\\.?\\s*$", ".");
        if (cause instanceof MigrationException) {
            return machine.fail(now(metadata), message);
        }
        // A round first uses each cluster with one of these steps, so they fail if it cannot be reached.
        return switch (step) {
            case Step.Describe _ -> failAt(LinkLogins.otherCluster(link), link.primary(), failure, message);
            case Step.ReadSavedCut _ -> failAt(LinkLogins.STANDBY, link.own(), failure, message);
            default ->
                machine.fail(now(metadata), "A request to the other cluster or to this one has failed: " + message);
        };
    }

    private Step failAt(String cluster, Map<String, String> settings, Throwable failure, String message) {
        return LinkLogins.refusal(cluster, settings, failure)
                .map(refusal -> machine.failAtLogin(now(metadata), refusal + LinkLogins.ADVICE))
                .orElseGet(() ->
                        machine.fail(now(metadata), cluster + " has not answered a request of the link: " + message));
    }

    /** After a failover, a link whose logins no longer work could not make the former primary read-only. The copy goes on meanwhile. */
    private void testLoginsIfDue() {
        Moment now = now(metadata);
        if (now.steadyMs() >= loginsDueMs
                && StandbyMarks.link(now.image()).equals(Optional.of(link.in(StandbyLink.Phase.FOLLOWING)))) {
            loginsDueMs = now.steadyMs() + LOGINS_INTERVAL_MS;
            machine.foundLogins(LinkLogins.test(now.image(), link));
        }
    }

    private void logChange() {
        String failure = StatusReport.failure(now(metadata), findings);
        if (!failure.equals(logged)) {
            LOG.atLevel(failure.isEmpty() ? Level.INFO : Level.WARN)
                    .log("Standby: {}", failure.isEmpty() ? "It works again." : failure);
            logged = failure;
        }
    }

    /** Does not wait. The thread uses no log, so it may be interrupted. */
    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
        ends.close();
    }
}
