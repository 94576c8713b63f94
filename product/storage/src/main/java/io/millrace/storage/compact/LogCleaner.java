package io.millrace.storage.compact;

import io.millrace.protocol.ErrorMapping;
import io.millrace.storage.CleanerConfig;
import io.millrace.storage.disk.DiskFault;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.Volume;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.work.BackgroundRate;
import io.millrace.storage.work.Workers;
import io.millrace.system.BrokerClock;
import io.millrace.system.CheckSchedule;
import io.millrace.system.LeakyBucket;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the open logs of a store, always the one with the highest dirty ratio next, until none is due. Its
 * {@link CleanerThread}s do the work. Safe for any thread.
 */
public final class LogCleaner {
    private static final Logger LOG = LoggerFactory.getLogger(LogCleaner.class);
    private static final double BURST_SECONDS = 0.1;
    private static final long STOP_CHECK_NANOS = 100_000_000;

    private final Supplier<Collection<TopicIdPartition>> partitions;
    private final Function<TopicIdPartition, Optional<SegmentedLog>> logs;
    private final CheckSchedule<TopicIdPartition> schedule = new CheckSchedule<>();
    private final Workers workers;
    private final BackgroundRate background;
    private final BrokerClock clock;
    private volatile CleanerConfig config;
    private volatile CleanerConfig nextConfig;
    private final LeakyBucket throttle = new LeakyBucket();
    private volatile List<CleanerThread> threads = List.of();
    private volatile boolean stopped;

    /** Held while the threads are replaced. */
    private final ReentrantLock changing = new ReentrantLock();

    /** Time of the last {@link #cleanIfDue} that had an effect. Guarded by {@link #changing}. */
    private long lastCleanNanos = System.nanoTime();

    /** The logs that may be due since the last {@link #clean}. Guarded by this, as are the next three fields. */
    private final Set<TopicIdPartition> toSearch = new LinkedHashSet<>();

    /** Logs that a thread compacts now. */
    private final Set<TopicIdPartition> inProgress = new HashSet<>();

    /** Logs whose compaction has failed since the last {@link #clean}. */
    private final Set<TopicIdPartition> failedNow = new HashSet<>();

    /** The start offsets of logs that cannot be compacted. They are tried again when the records that are the cause may have been deleted. */
    private final Map<TopicIdPartition, Long> uncleanable = new HashMap<>();

    private record Candidate(SegmentedLog log, CleanableRange range, CleanableLog cleanable) {}

    /**
     * @param partitions returns those with open logs
     * @param logs returns a log if it is open
     */
    public LogCleaner(
            CleanerConfig config,
            Supplier<Collection<TopicIdPartition>> partitions,
            Function<TopicIdPartition, Optional<SegmentedLog>> logs,
            Workers workers,
            BackgroundRate background,
            BrokerClock clock) {
        this.clock = clock;
        this.partitions = partitions;
        this.background = background;
        this.config = config;
        this.nextConfig = config;
        this.logs = logs;
        this.workers = workers;
        this.threads = startThreads();
    }

    private List<CleanerThread> startThreads() {
        List<CleanerThread> started = new ArrayList<>();
        for (int i = 0; i < config.threads(); i++) {
            started.add(new CleanerThread(this, workers, "log-cleaner-" + i));
        }
        return started;
    }

    /** Sets the configuration that the next {@link #applyConfig} applies. */
    public void reconfigure(CleanerConfig next) {
        nextConfig = next;
    }

    /**
     * Applies a new configuration. If it changes the threads or their memory, waits until they have stopped, and starts new ones.
     */
    public void applyConfig() {
        changing.lock();
        try {
            CleanerConfig before = config;
            CleanerConfig next = nextConfig;
            boolean needsNewThreads = next.threads() != before.threads()
                    || next.keyBytes() != before.keyBytes()
                    || next.keyLoadFactor() != before.keyLoadFactor();
            if (stopped || next.equals(before)) {
                return;
            }
            LOG.info("The configuration of log compaction has changed to {}", next);
            config = next;
            if (needsNewThreads) {
                threads.forEach(CleanerThread::stop);
                threads = startThreads();
            }
        } finally {
            changing.unlock();
        }
    }

    /** Calls {@link #clean} if {@code log.cleaner.backoff.ms} have passed since the last time. */
    public void cleanIfDue() {
        changing.lock();
        try {
            long now = System.nanoTime();
            if (now - lastCleanNanos < TimeUnit.MILLISECONDS.toNanos(config.backoffMs())) {
                return;
            }
            lastCleanNanos = now;
        } finally {
            changing.unlock();
        }
        clean();
    }

    /** Lets the next {@link #clean} look at a log that has changed. */
    public void changed(SegmentedLog log) {
        if (log.config().cleanup().compacts()) {
            schedule.dueNow(log.partition());
        }
    }

    /** Lets all threads look for logs to compact. */
    public void clean() {
        synchronized (this) {
            failedNow.clear();
            toSearch.addAll(schedule.nextRound(clock.expiryMs(), partitions));
        }
        threads.forEach(CleanerThread::request);
    }

    /** Stops all threads, and abandons the logs that they compact. */
    public void stop() {
        stopped = true; // set first, to end what a change of the configuration waits for
        changing.lock();
        try {
            threads.forEach(CleanerThread::stop);
        } finally {
            changing.unlock();
        }
    }

    boolean isStopped() {
        return stopped;
    }

    /** Waits as long as the limit for all threads requires. */
    void throttle(long bytes, BooleanSupplier mustStop) {
        long startNanos = System.nanoTime();
        long waitNanos = Math.max(
                background.take(bytes, startNanos),
                throttle.pace((double) bytes, config.maxBytesPerSecond(), BURST_SECONDS, startNanos));
        for (long left = waitNanos;
                left > 0 && !mustStop.getAsBoolean();
                left = waitNanos - (System.nanoTime() - startNanos)) {
            LockSupport.parkNanos(Math.min(left, STOP_CHECK_NANOS));
        }
    }

    /** Starts to compact the log with the highest dirty ratio. Returns null if none is due. */
    synchronized @Nullable CleanerRun next(CleanerThrottle thread) {
        Candidate best = null;
        for (Iterator<TopicIdPartition> ids = toSearch.iterator(); ids.hasNext(); ) {
            TopicIdPartition id = ids.next();
            if (inProgress.contains(id)) {
                continue;
            }
            Candidate candidate = logs.apply(id).map(this::candidate).orElse(null);
            if (candidate == null) {
                ids.remove();
            } else if (best == null || candidate.cleanable.dirtyRatio() > best.cleanable.dirtyRatio()) {
                best = candidate;
            }
        }
        if (best == null) {
            return null;
        }
        inProgress.add(best.log.partition());
        return new CleanerRun(best.log, best.range, config, thread);
    }

    /** Returns null if the log is not due. If it can become due without a change, a later {@link #clean} looks at it again. */
    private @Nullable Candidate candidate(SegmentedLog log) {
        LogState state = log.state();
        Volume volume = log.volume();
        TopicIdPartition id = log.partition();
        uncleanable.computeIfPresent(id, (_, start) -> start == state.logStartOffset() ? start : null);
        if (!state.config().cleanup().compacts() || !volume.isOnline()) {
            return null;
        }
        if (state.refusal() != null
                || failedNow.contains(id)
                || uncleanable.containsKey(id)
                || !state.segments().damageFrom(state.localStartOffset()).isEmpty()) {
            schedule.dueNow(id);
            return null;
        }
        CleanableRange range = new CleanableRange(state, volume.cleanedOffsets().cleanedTo(id), volume.expiryMs());
        try {
            CleanableLog cleanable = range.find();
            boolean isUrgent = cleanable.firstDirtyOffset() < state.urgentEndOffset();
            if (cleanable.isDue(isUrgent ? 0 : range.config().minDirtyRatio())) {
                return new Candidate(log, range, cleanable);
            }
            schedule.dueAt(id, cleanable.nextCheckMs());
            return null;
        } catch (NoSuchFileException e) {
            schedule.dueNow(id); // a segment was deleted meanwhile
            return null;
        } catch (IOException | CorruptRecordException e) {
            failedNow.add(id);
            schedule.dueNow(id);
            failed(log, new UnreadableLogException(0, e));
            return null;
        }
    }

    /** Keeps compaction away from a log until {@link #release}. Returns false if the log is being compacted or held. */
    public synchronized boolean hold(TopicIdPartition log) {
        return inProgress.add(log);
    }

    public synchronized void release(TopicIdPartition log) {
        inProgress.remove(log);
    }

    synchronized void finished(CleanerRun run) {
        inProgress.remove(run.log().partition());
    }

    /** Handles a failure. Unless the log itself cannot be compacted, it is tried again after the next {@link #clean}. */
    synchronized void failed(CleanerRun run, Exception cause) {
        SegmentedLog log = run.log();
        TopicIdPartition id = log.partition();
        inProgress.remove(id);
        failedNow.add(id);
        if (cause instanceof CleaningStoppedException
                || cause instanceof NoSuchFileException
                || cause.getCause() instanceof NoSuchFileException
                || ErrorMapping.cause(cause) instanceof ReplicaNotAvailableException // the log is paused
                || log.state().refusal() != null) {
            LOG.debug("Cannot compact {} now", id, cause);
        } else if (cause instanceof IOException io) {
            failed(log, io);
        } else {
            uncleanable.put(id, log.state().logStartOffset());
            LOG.error(
                    "Cannot compact {}. It is tried again when its oldest records are deleted, or the broker restarts."
                            + " 'millrace cluster verify --topic {}' finds unreadable batches",
                    id,
                    id.topic(),
                    cause);
        }
    }

    private static void failed(SegmentedLog log, IOException cause) {
        if (cause instanceof UnreadableLogException unreadable) {
            LOG.warn("Cannot compact {} now: {}", log.partition(), cause.getMessage());
            unreadable.report(log);
            return;
        }
        switch (DiskFault.of(cause)) {
            case DISK_FULL -> LOG.warn("There is not enough space to compact {}", log.partition());
            case TRANSIENT -> LOG.warn("Cannot compact {} now", log.partition(), cause);
            case DISK_FAILED -> log.volume().fail(cause);
        }
    }

    /** Handles a run that its thread has abandoned. The log is free when the run's last request has completed. */
    void abandoned(CleanerRun run) {
        var _ = run.ready().whenComplete((done, failure) -> finished(run));
    }

    /** Returns the logs that are not tried again until their start offsets advance. */
    public synchronized List<TopicIdPartition> uncleanable() {
        uncleanable.keySet().removeIf(log -> logs.apply(log).isEmpty());
        return List.copyOf(uncleanable.keySet());
    }
}
