package io.millrace.standby.simulation;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.standby.machine.Moment;
import io.millrace.standby.machine.StandbyStateMachine;
import io.millrace.standby.machine.StatusReport;
import io.millrace.standby.machine.Step;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.NetworkException;

/** Runs the real state machine of a cluster one step at a time. Any event can come between a step and the use of its result. */
final class ModelDirector {
    private static final EffectiveConfig CONFIG = new EffectiveConfig(0, StaticConfig.EMPTY);

    private final ModelCluster cluster;
    private Optional<StandbyLink> link = Optional.empty();
    private Optional<Run> run = Optional.empty();
    private boolean hasNewRecords;
    private boolean hadNewRecords;

    private static final class Run {
        final StandbyStateMachine machine;
        final ModelSteps steps;
        Step step = Step.End.AGAIN;
        Optional<Supplier<Step>> result = Optional.empty();

        Run(StandbyStateMachine machine, ModelSteps steps) {
            this.machine = machine;
            this.steps = steps;
        }
    }

    ModelDirector(ModelCluster cluster) {
        this.cluster = cluster;
    }

    Moment now() {
        long nowMs = cluster.pair.nowMs;
        return new Moment(cluster.image(), nowMs, nowMs, nowMs);
    }

    /** Starts and ends the machine as a broker does. */
    void imageChanged() {
        Optional<StandbyLink> next = StandbyMarks.linkOrFormer(cluster.image());
        if (link.isEmpty() || next.isEmpty() || !StandbyStateMachine.continues(link.get(), next.get())) {
            run = next.map(
                    present -> new Run(new StandbyStateMachine(CONFIG, present, now()), new ModelSteps(cluster)));
        }
        link = next;
    }

    void stop() {
        link = Optional.empty();
        run = Optional.empty();
    }

    void recordsArrived() {
        hasNewRecords = true;
    }

    /** Whether a whole round has run since records last arrived. */
    boolean hasSeenAllRecords() {
        return !hasNewRecords && !hadNewRecords;
    }

    Step nextStep() {
        return run.map(present -> present.step).orElse(Step.End.AGAIN);
    }

    /**
     * Executes the next step, or uses the result of the last one.
     *
     * @param losesResponse whether the step fails after it has had its effect
     * @return whether the round has ended
     */
    boolean advance(boolean losesResponse) {
        Run present = run.orElse(null);
        if (present == null) {
            return true;
        }
        if (present.step instanceof Step.End) {
            hadNewRecords = hasNewRecords;
            hasNewRecords = false;
            present.step = present.machine.begin(now());
        } else if (present.result.isPresent()) {
            present.step = present.machine.resume(now(), present.result.get());
            present.result = Optional.empty();
        } else {
            execute(present, losesResponse);
        }
        if (present.step instanceof Step.End end) {
            hadNewRecords &= end.equals(Step.End.AGAIN) || end.problem().startsWith("The response");
            cluster.pair.trace(() -> end.problem().isEmpty() ? "" : cluster + " waits: " + end.problem());
        }
        return present.step instanceof Step.End;
    }

    private void execute(Run present, boolean losesResponse) {
        try {
            Step step = present.step;
            cluster.pair.trace(() -> StepTexts.of(cluster, step));
            Supplier<Step> result = present.steps.execute(step);
            if (losesResponse) {
                throw new NetworkException("The response is lost.");
            }
            present.result = Optional.of(result);
        } catch (KafkaException e) {
            present.step = present.machine.fail(now(), String.valueOf(e.getMessage()));
        }
    }

    void finishRound() {
        for (int steps = 0; !advance(false); steps++) {
            PairInvariant.STANDBY_CATCHES_UP.require(steps < 1_000, () -> "a round of " + cluster + " does not end");
        }
    }

    StandbyStatus status() {
        StandbyStatus own = StatusReport.withoutDirector(
                now(),
                cluster.diverged.stream()
                        .map(topic -> StandbyStatus.Topic.stopped(topic, "The primary has lost records."))
                        .toList());
        return run.map(present -> StatusReport.merge(List.of(StatusReport.of(now(), present.machine.findings()), own)))
                .orElse(own);
    }
}
