package io.millrace.cli.bench;

import io.millrace.cli.command.CliException;
import io.millrace.cli.output.ProgressLine;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Leads the workers through warm-up and measurement, and waits until they have read everything back. Runs on the command's thread. */
final class BatchLoad {
    private static final long STEP_NANOS = 50_000_000;

    private final BenchTopic topic;
    private final BatchRun run;
    private final BatchWorkers workers;
    private final BooleanSupplier isStopped;
    private final ProgressLine progress;
    private long readRecords;
    private long lastReadNanos = System.nanoTime();
    private long lastRunningNanos = System.nanoTime();
    private long shownRecords;
    private long shownNanos = System.nanoTime();

    BatchLoad(BenchTopic topic, BatchRun run, BatchWorkers workers, BooleanSupplier isStopped, ProgressLine progress) {
        this.topic = topic;
        this.run = run;
        this.workers = workers;
        this.isStopped = isStopped;
        this.progress = progress;
    }

    /** Returns only if each acknowledged batch was read back unchanged. */
    ClientCpu.Usage run() {
        try {
            await(() -> run.isWarm() || run.hasEnded(System.nanoTime()));
            var cpu = new ClientCpu(workers.threads());
            await(() -> {
                cpu.sample(workers.threads());
                return run.hasEnded(System.nanoTime());
            });
            ClientCpu.Usage usage = cpu.usage();
            await(() -> !workers.isWriting());
            Map<Integer, Long> ends = topic.endOffsets();
            lastReadNanos = System.nanoTime();
            await(() -> ends.entrySet().stream().allMatch(end -> run.isReadTo(end.getKey(), end.getValue())));
            return usage;
        } finally {
            progress.erase();
        }
    }

    private void await(BooleanSupplier condition) {
        while (true) {
            if (isStopped.getAsBoolean()) {
                run.end(System.nanoTime());
            } else {
                lastRunningNanos = System.nanoTime();
            }
            boolean isMet = condition.getAsBoolean();
            workers.supervise(topic::partitions); // after the condition, which a thread may have met by failing
            if (isMet) {
                return;
            }
            requireProgress();
            requireTimeToCleanUp();
            progress.update(this::latestRate);
            LockSupport.parkNanos(STEP_NANOS);
        }
    }

    /** After a signal the process ends within a fixed time, in which the topic must be deleted too. */
    private void requireTimeToCleanUp() {
        if (System.nanoTime() - lastRunningNanos > topic.failoverTimeout().toNanos()) {
            throw CliException.failed("Stopped before all records were read back, so the check is incomplete.");
        }
    }

    private void requireProgress() {
        long records = run.readRecords();
        if (records > readRecords) {
            readRecords = records;
            lastReadNanos = System.nanoTime();
        } else if (System.nanoTime() - lastReadNanos > topic.failoverTimeout().toNanos()) {
            throw CliException.failed("No record could be read back for "
                    + topic.failoverTimeout().toSeconds() + " s, so the check is incomplete."
                    + workers.lastProblem()
                            .map(problem -> " The last problem: " + problem + '.')
                            .orElse("")
                    + (workers.wasThrottled()
                            ? " A quota delays this client. Lower --batch-size,"
                            : " Run 'millrace doctor',")
                    + " or wait longer with --timeout.");
        }
    }

    private String latestRate() {
        double rate = (readRecords - shownRecords) * 1e9 / (System.nanoTime() - shownNanos);
        shownRecords = readRecords;
        shownNanos = System.nanoTime();
        return String.format(Locale.ROOT, "%,.0f records/s%s", rate, run.isWarm() ? "" : ", warming up");
    }
}
