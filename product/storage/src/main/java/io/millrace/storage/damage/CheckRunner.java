package io.millrace.storage.damage;

import io.millrace.storage.CheckConfig;
import io.millrace.storage.CheckProgress;
import io.millrace.storage.LogChecks;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.directory.OpenLogDirs;
import io.millrace.storage.directory.OpenLogs;
import io.millrace.storage.log.DamageReports;
import io.millrace.storage.log.Volume;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs all checks of a store on one blocking thread at a time. Checks that the broker has asked for come first. The others take turns, each
 * within its own rate: places where a read has failed, places that a consumer reads again, requested passes and the background check.
 */
public final class CheckRunner implements LogChecks, DamageReports {
    private static final Logger LOG = LoggerFactory.getLogger(CheckRunner.class);

    /** Limits what clients can make the broker read, by failed reads and by repeated ones. */
    private static final long SUSPECTED_BYTES_PER_SECOND = 16 << 20;

    private static final long SAVE_INTERVAL_MS = 10_000;

    private final CheckContext context;
    private final Executor blocking;
    private final DamagedLogs damaged;
    private final RangeChecks asked;
    private final Suspected failedReads;
    private final Suspected repeatedReads;
    private final RequestedPasses requested;
    private final BackgroundCheck background;
    private final LostFileSearch lostFiles;

    /** The calls of {@link #wake} that the thread has not seen. It runs while this is positive. */
    private final AtomicInteger wakes = new AtomicInteger();

    private final AtomicBoolean newSecond = new AtomicBoolean();
    private volatile boolean stopped;

    /** The contents of the file, null before it is read. */
    private volatile @Nullable CheckState saved;

    private long savedMs;

    /** Damage of the last run that is not checked again yet. The value says whether its check is queued. */
    private final Map<LogPlace, Boolean> earlierDamage = new ConcurrentSkipListMap<>(
            Comparator.comparing(LogPlace::log, CheckPass.ORDER).thenComparingLong(LogPlace::offset));

    private record Suspected(RangeChecks checks, ByteAllowance allowance) {
        Suspected(CheckContext context) {
            this(new RangeChecks(context, true), new ByteAllowance(SUSPECTED_BYTES_PER_SECOND));
        }

        /** Starts the next second. Returns whether checks had to wait for it. */
        boolean tick() {
            boolean wasSpent = !allowance.isLeft();
            allowance.renew(SUSPECTED_BYTES_PER_SECOND);
            return wasSpent;
        }

        boolean step() {
            OptionalLong cost = allowance.isLeft() ? checks.step() : OptionalLong.empty();
            cost.ifPresent(allowance::spend);
            return cost.isPresent();
        }
    }

    public CheckRunner(OpenLogDirs directories, OpenLogs logs, LogStoreConfig config, Executor blocking) {
        this.blocking = blocking;
        this.damaged = new DamagedLogs(logs);
        this.context = new CheckContext(directories, logs, config, damaged, this::wake);
        this.asked = new RangeChecks(context, false);
        this.failedReads = new Suspected(context);
        this.repeatedReads = new Suspected(context);
        this.requested = new RequestedPasses(context);
        this.background = new BackgroundCheck(context);
        this.lostFiles = new LostFileSearch(context, blocking);
    }

    @Override
    public Map<TopicIdPartition, List<LogDamage>> damage() {
        return damaged.all();
    }

    @Override
    public void onChange(Consumer<TopicIdPartition> listener) {
        damaged.listen(listener);
    }

    @Override
    public CompletableFuture<List<LogDamage>> check(TopicIdPartition partition, long fromOffset, long toOffset) {
        CompletableFuture<Void> done =
                asked.add(new RangeChecks.Range(partition, fromOffset, toOffset, ScanReads.CACHED));
        wake();
        return done.thenApply(nothing -> damaged.of(partition));
    }

    @Override
    public CompletableFuture<Void> suspect(TopicIdPartition log, long fromOffset, long toOffset, Evidence evidence) {
        Suspected queue = evidence == Evidence.FAILED_READ ? failedReads : repeatedReads;
        CompletableFuture<Void> done =
                queue.checks.add(new RangeChecks.Range(log, fromOffset, toOffset, ScanReads.CACHED));
        wake();
        return done.exceptionally(failure -> {
            LOG.debug("A suspected range is not checked", failure);
            return null;
        });
    }

    @Override
    public CheckProgress verify(long id, Optional<String> topic, long bytesPerSecond) {
        CheckPass pass = requested.ask(id, topic, bytesPerSecond);
        wake();
        return pass.progress();
    }

    @Override
    public CompletableFuture<List<TopicIdPartition>> findLostFiles() {
        return lostFiles.run(this);
    }

    @Override
    public void reconfigure(CheckConfig config) {
        background.reconfigure(config);
    }

    @Override
    public long checkedBytes() {
        return context.checkedBytes().sum();
    }

    @Override
    public OptionalLong lastPassMs() {
        return background.lastPassMs();
    }

    /** Number of damaged ranges that were found since the start. */
    public long foundRanges() {
        return damaged.found();
    }

    /** Renews the rates, and continues what is due. Called once a second. */
    public void tick() {
        damaged.refresh();
        boolean hasWork = failedReads.tick();
        hasWork |= repeatedReads.tick();
        hasWork |= requested.tick();
        hasWork |= background.tick();
        if (hasWork || !earlierDamage.isEmpty() || !state().equals(saved)) {
            newSecond.set(true);
            wake();
        }
    }

    private void wake() {
        if (wakes.getAndIncrement() == 0) {
            blocking.execute(this::work);
        }
    }

    private void work() {
        int seen = wakes.get();
        while (seen > 0) {
            try {
                while (!stopped && step()) {
                    // each step is short, so that urgent checks and a stop do not wait
                }
            } catch (RuntimeException e) {
                LOG.error("The check of logs has failed, and continues with its next step", e);
            }
            if (stopped) {
                closeChecks();
            }
            seen = wakes.addAndGet(-seen);
        }
    }

    private boolean step() {
        if (newSecond.getAndSet(false)) {
            resume();
            background.startOrStop();
            save(false);
        }
        if (asked.step().isPresent()) {
            return true;
        }
        boolean stepped = failedReads.step();
        stepped |= repeatedReads.step();
        stepped |= requested.step();
        stepped |= background.step();
        return stepped;
    }

    /** Reads the state of the last run, and checks its damage again as soon as the broker knows the partitions. */
    private void resume() {
        if (saved == null) {
            CheckState read = CheckState.read(firstVolume());
            background.resume(read);
            read.damaged().forEach(place -> earlierDamage.put(place, false));
            saved = read;
        }
        earlierDamage.keySet().removeIf(place -> !context.directories().has(place.log()));
        earlierDamage.forEach((place, queued) -> {
            if (!queued
                    && (context.logs().get(place.log()) != null
                            || context.configOf(place.log()).isPresent())) {
                earlierDamage.put(place, true);
                var _ = asked.add(
                                new RangeChecks.Range(place.log(), place.offset(), place.offset(), ScanReads.UNCACHED))
                        .thenRun(() -> earlierDamage.remove(place));
            }
        });
    }

    private Volume firstVolume() {
        return context.directories().all().getFirst().volume();
    }

    private CheckState state() {
        Set<LogPlace> places = new LinkedHashSet<>(earlierDamage.keySet());
        damaged.all()
                .forEach((log, ranges) -> ranges.forEach(range -> places.add(new LogPlace(log, range.firstOffset()))));
        return background.state(List.copyOf(places));
    }

    /** Saves changed damage at once, and the progress of the background check from time to time. */
    private void save(boolean stopping) {
        CheckState before = saved;
        CheckState now = state();
        Volume volume = firstVolume();
        if (before == null || now.equals(before) || !volume.isOnline()) {
            return;
        }
        if (stopping || !now.damaged().equals(before.damaged()) || context.steadyMs() - savedMs >= SAVE_INTERVAL_MS) {
            try {
                now.write(volume);
                saved = now;
                savedMs = context.steadyMs();
            } catch (IOException e) {
                LOG.debug(
                        "Cannot save the state of the checks: {}",
                        volume.failed(e).message());
            }
        }
    }

    private void closeChecks() {
        asked.close();
        failedReads.checks.close();
        repeatedReads.checks.close();
        requested.close();
        background.close();
    }

    /** Ends all checks. The thread may still be in a step afterwards. */
    public void stop() {
        stopped = true;
        wake();
    }

    /** Saves the state. Called after {@link #stop}, when the thread has ended. */
    public void close() {
        if (saved == null && !damaged.all().isEmpty()) {
            resume();
        }
        save(true);
    }
}
