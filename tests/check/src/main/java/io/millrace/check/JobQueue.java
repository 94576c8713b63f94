package io.millrace.check;

import io.millrace.check.Job.JvmKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.junit.platform.engine.support.hierarchical.ExclusiveResource;

/**
 * Decides which job starts next: the longest one whose preparations have ended and whose locks are free. Used by one thread.
 *
 * <p>Jobs that have to run one after the other count with the sum of their times, or the last of them would run alone at the end. These are
 * the holders of a lock, and the short classes of a module, which are not worth a second JVM.
 */
final class JobQueue {
    /** A shorter class waits for the JVM of its module, because a new JVM needs some seconds to load and compile the code. */
    private static final double OWN_JVM_SECONDS_MIN = 10;

    private final List<Job> waiting;
    private final List<Job> running = new ArrayList<>();
    private final ToDoubleFunction<Job> seconds;
    private final Predicate<String> runsClassesConcurrently;

    /** @param runsClassesConcurrently tells for a module whether one JVM can run several of its classes at once */
    JobQueue(List<Job> jobs, ToDoubleFunction<Job> seconds, Predicate<String> runsClassesConcurrently) {
        this.seconds = seconds;
        this.runsClassesConcurrently = runsClassesConcurrently;
        Map<Job, Double> ranks = new HashMap<>();
        jobs.forEach(job -> ranks.put(job, rank(job, jobs)));
        waiting = new ArrayList<>(jobs);
        waiting.sort(Comparator.<Job>comparingDouble(job -> ranks.getOrDefault(job, 0.0))
                .thenComparingDouble(seconds)
                .reversed());
    }

    private double rank(Job job, List<Job> all) {
        if (all.stream().anyMatch(other -> waitsFor(other, job))) {
            return Double.MAX_VALUE;
        }
        boolean hasLocks = !job.locks().isEmpty();
        return all.stream()
                .filter(other -> other.equals(job)
                        || (hasLocks && conflict(job, other))
                        || (other.jvmKind().equals(job.jvmKind()) && waitsForJvm(job) && waitsForJvm(other)))
                .mapToDouble(seconds)
                .sum();
    }

    /** Returns the next job, which counts as running from now on, or nothing if all have to wait. */
    Optional<Job> start() {
        Optional<Job> next = waiting.stream().filter(this::canStart).findFirst();
        next.ifPresent(job -> {
            waiting.remove(job);
            running.add(job);
        });
        return next;
    }

    private boolean canStart(Job job) {
        return (job.after().isEmpty() || unfinished().noneMatch(other -> waitsFor(job, other)))
                && running.stream().noneMatch(other -> conflict(job, other))
                && !(waitsForJvm(job)
                        && running.stream()
                                .anyMatch(other -> other.jvmKind().equals(job.jvmKind()) && waitsForJvm(other)));
    }

    private static boolean waitsFor(Job job, Job preparation) {
        return job.after().contains(preparation.test().name());
    }

    private static boolean conflict(Job one, Job other) {
        return !Collections.disjoint(one.locks(), other.locks())
                || one.locks().contains(ExclusiveResource.GLOBAL_KEY)
                || other.locks().contains(ExclusiveResource.GLOBAL_KEY);
    }

    private boolean waitsForJvm(Job job) {
        return !job.test().isScript()
                && !runsClassesConcurrently.test(job.test().module())
                && seconds.applyAsDouble(job) < OWN_JVM_SECONDS_MIN;
    }

    void finished(Job job) {
        running.remove(job);
    }

    int runningCount() {
        return running.size();
    }

    boolean isDone() {
        return waiting.isEmpty() && running.isEmpty();
    }

    /** Returns whether an idle JVM of this kind is still of use. */
    boolean hasWaitingJobsFor(JvmKind kind) {
        return waiting.stream().anyMatch(job -> job.jvmKind().equals(kind));
    }

    private Stream<Job> unfinished() {
        return Stream.concat(waiting.stream(), running.stream());
    }
}
