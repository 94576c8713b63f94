package io.millrace.check;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Runs the jobs of a queue. One thread calls {@link #run} and owns all state. Each job has another thread, which waits for its process. */
final class Runner {
    /** A script exits with this code if a program that it needs is missing. Its last line is the reason. */
    private static final int SKIPPED_EXIT_CODE = 77;

    private static final Duration LOAD_INTERVAL = Duration.ofSeconds(1);

    /** @param timeout of each job */
    record Settings(Path root, Path logs, Slots slots, Duration timeout) {}

    private record Finished(Job job, Outcome outcome, Duration time, Path log) {}

    private final Settings settings;
    private final Map<String, TestModule> modules;
    private final JobQueue queue;
    private final Report report;
    private final CompletionService<Finished> running = new ExecutorCompletionService<>(
            Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory()));

    private final List<WorkerJvm> jvms = new ArrayList<>();
    private final IdentityHashMap<Job, WorkerJvm> jvmByRunningJob = new IdentityHashMap<>();
    private int startedJvms;

    Runner(Settings settings, Map<String, TestModule> modules, JobQueue queue, Report report) {
        this.settings = settings;
        this.modules = modules;
        this.queue = queue;
        this.report = report;
    }

    void run() throws IOException, InterruptedException, ExecutionException {
        var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        int limit = settings.slots().min();
        long measuredNanos = System.nanoTime();
        while (!queue.isDone()) {
            startJobs(limit);
            Future<Finished> next = running.poll(LOAD_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            if (next != null) {
                finish(next.get());
            }
            if (System.nanoTime() - measuredNanos >= LOAD_INTERVAL.toNanos()) {
                measuredNanos = System.nanoTime();
                limit = settings.slots().limit(queue.runningCount(), system.getCpuLoad());
            }
        }
    }

    private void startJobs(int limit) throws IOException {
        while (queue.runningCount() < limit) {
            Optional<Job> next = queue.start();
            if (next.isEmpty()) {
                return;
            }
            start(next.get());
        }
    }

    private void start(Job job) throws IOException {
        if (job.test().isScript()) {
            Path log = settings.logs().resolve(job.test().name() + ".log");
            submit(job, log, () -> runScript(job.test().name(), log));
        } else {
            WorkerJvm jvm = jvmFor(job);
            jvmByRunningJob.put(job, jvm);
            submit(job, jvm.log(), () -> jvm.run(job.test(), settings.timeout()));
        }
    }

    private void submit(Job job, Path log, Callable<Outcome> work) {
        long startNanos = System.nanoTime();
        var _ = running.submit(() -> {
            Outcome outcome = work.call();
            return new Finished(job, outcome, Duration.ofNanos(System.nanoTime() - startNanos), log);
        });
    }

    private WorkerJvm jvmFor(Job job) throws IOException {
        for (WorkerJvm jvm : jvms) {
            if (jvm.kind().equals(job.jvmKind()) && (jvm.runsClassesConcurrently() || isIdle(jvm))) {
                return jvm;
            }
        }
        TestModule module = Objects.requireNonNull(modules.get(job.test().module()));
        startedJvms++;
        Path log = settings.logs().resolve(module.directory().getFileName() + "-" + startedJvms + ".log");
        jvms.add(new WorkerJvm(module, job.jvmKind(), log));
        return jvms.getLast();
    }

    private boolean isIdle(WorkerJvm jvm) {
        return !jvmByRunningJob.containsValue(jvm);
    }

    private Outcome runScript(String name, Path log) throws IOException, InterruptedException {
        Path file = settings.root().resolve(TestClass.SCRIPTS).resolve(name);
        var script = ChildProcess.start(
                new ProcessBuilder(file.toString()).directory(settings.root().toFile()), log);
        script.process().getOutputStream().close();
        if (!script.process().waitFor(settings.timeout())) {
            script.kill();
            return Outcome.failure(
                    "It has not ended within " + settings.timeout().toSeconds() + " s.\n" + script.lastLines());
        }
        return switch (script.process().exitValue()) {
            case 0 -> new Outcome(1, List.of(), List.of());
            case SKIPPED_EXIT_CODE -> new Outcome(0, List.of(name + ": " + script.lastLines()), List.of());
            default -> Outcome.failure("Exit code " + script.process().exitValue() + "\n" + script.lastLines());
        };
    }

    private void finish(Finished finished) throws IOException, InterruptedException {
        queue.finished(finished.job());
        report.finished(finished.job(), finished.outcome(), finished.time(), finished.log());
        WorkerJvm used = jvmByRunningJob.remove(finished.job());
        if (used != null && !used.isAlive() && !finished.outcome().failures().isEmpty()) {
            jvms.remove(used); // the failure has reported its exit
        }
        for (WorkerJvm jvm : List.copyOf(jvms)) {
            if (isIdle(jvm) && !queue.hasWaitingJobsFor(jvm.kind())) {
                jvms.remove(jvm);
                jvm.stop().ifPresent(failure -> report.failed(failure, jvm.log()));
            }
        }
    }
}
