package io.millrace.storage.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.LogChecks;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A random action on a store in a {@link ModelRun}. To add one, append it to {@link #ALL}. It takes random numbers from
 * {@code run.random} only, changes store and models in the same way, and keeps all invariants.
 */
interface ModelAction {
    void on(ModelRun run) throws IOException;

    /** An action with its probability relative to the others. */
    record Weighted(int weight, String name, ModelAction action) {
        /** Whether the action can end a run of the store. Not used by tests that do this themselves. */
        boolean endsRun() {
            return name.startsWith("end: ");
        }
    }

    List<Weighted> ALL = List.of(
            new Weighted(70, "append", run -> run.onRandomLog(model -> model.append(run.log(model), run.nowMs()))),
            new Weighted(60, "transact", run -> run.onRandomLog(model -> model.transact(run.log(model), run.nowMs()))),
            new Weighted(
                    16, "replicate", run -> run.onRandomLog(model -> model.replicate(run.log(model), run.nowMs()))),
            new Weighted(8, "truncate", run -> run.onRandomLog(model -> model.truncate(run.log(model), false))),
            new Weighted(2, "restart a log", run -> run.onRandomLog(model -> model.truncate(run.log(model), true))),
            new Weighted(16, "commit", run -> run.onRandomLog(model -> model.commit(run.log(model)))),
            new Weighted(8, "retry", run -> run.onRandomLog(model -> model.retry(run.log(model)))),
            new Weighted(32, "run workers", ModelAction::runSomeWorkers),
            new Weighted(16, "check", ModelAction::check),
            new Weighted(8, "advance a start", run -> run.onRandomLog(model -> model.advanceStart(run.log(model)))),
            new Weighted(8, "checkpoint", run -> run.store().checkpoint()),
            new Weighted(8, "apply retention", ModelAction::applyRetention),
            new Weighted(16, "compact", run -> run.store().clean()),
            new Weighted(16, "checkpoint and compact", ModelAction::compact),
            new Weighted(8, "replace a log", run -> run.replace(run.randomModel())),
            new Weighted(8, "advance the clock", run -> run.passTime(20_000)),
            new Weighted(8, "end: power failure", run -> run.restart(ModelRun.End.POWER_FAILURE)),
            new Weighted(8, "end: kill", run -> run.restart(ModelRun.End.KILL)),
            new Weighted(8, "end: stop", run -> run.restart(ModelRun.End.STOP)),
            new Weighted(8, "end: crash soon", run -> run.disk().crashAtChange(1 + run.random.nextInt(40))),
            new Weighted(4, "disk fails", new FailDiskAction()),
            new Weighted(6, "disk fills up", new FillDiskAction()),
            new Weighted(4, "tick", run -> run.store().tick()),
            new Weighted(12, "move a log", new MoveLogAction()),
            new Weighted(6, "damage an index", new DamageIndexAction()),
            new Weighted(12, "verify", ModelAction::verify),
            new Weighted(4, "write-back starts or ends", run -> run.disk().congested(run.random.nextInt(3) == 0)),
            new Weighted(12, "append steadily", ModelAction::appendSteadily));

    /** No history may look like damage to the check, and the indexes that it rebuilds must be right. */
    private static void verify(ModelRun run) {
        LogChecks checks = run.store().checks();
        checks.verify(run.random.nextLong(), Optional.empty(), Long.MAX_VALUE);
        run.runWorkers();
        assertThat(checks.damage()).isEmpty();
    }

    /** Each append gets a write and a flush of its own. */
    private static void appendSteadily(ModelRun run) {
        run.onRandomLog(model -> {
            for (int left = run.random.nextInt(16); left > 0 && !run.disk().hasCrashed(); left--) {
                model.append(run.log(model), run.nowMs());
                run.runWorkers();
            }
        });
    }

    private static void runSomeWorkers(ModelRun run) {
        int steps = run.random.nextInt(6);
        for (int i = 0; i < steps; i++) {
            run.step();
        }
    }

    private static void compact(ModelRun run) {
        run.runWorkers();
        run.onRandomLog(model -> model.commit(run.log(model)));
        run.store().checkpoint();
        run.runWorkers();
        run.store().clean();
        runSomeWorkers(run);
    }

    private static void check(ModelRun run) {
        run.runWorkers();
        run.onRandomLog(model -> {
            if (!model.areStartsComplete()) {
                run.runWorkersWithSpace();
            }
            if (!model.isBeingTruncated()) { // else a simulated crash may have hit the truncation only
                model.checkStartsComplete();
                model.check(run.log(model));
            }
        });
    }

    private static void applyRetention(ModelRun run) {
        run.runWorkers();
        run.checkRetention(() -> {
            run.store().applyRetention();
            run.runWorkers();
        });
    }
}
