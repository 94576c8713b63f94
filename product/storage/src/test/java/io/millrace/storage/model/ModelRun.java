package io.millrace.storage.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.CleanerConfig;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogConfig.Cleanup;
import io.millrace.storage.LogConfig.Compaction;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.OpenFileLimits;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.Tiering;
import io.millrace.storage.budget.SegmentBudget;
import io.millrace.storage.compact.KeyOffsets;
import io.millrace.storage.journal.JournalConfig;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.producer.ProducerBudget;
import io.millrace.storage.sim.ManualWorkers;
import io.millrace.storage.sim.SimDisk;
import io.millrace.storage.sim.SimulatedCrash;
import io.millrace.storage.store.DiskLogStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.TimestampType;

/**
 * Runs random {@link ModelAction}s on a store with a simulated disk, and compares it with models of its logs. The disk has its
 * own random numbers, so that the same seed leads to the same actions up to a crash.
 */
final class ModelRun {
    static final List<Path> DIRECTORIES = List.of(Path.of("/a/data"), Path.of("/b/data"));
    private static final int MAX_TRACE = 12;

    final Random random;
    private final int actions;
    private final boolean preallocates;
    private final boolean hasLongSegments;
    private final boolean ignoresCase;
    private final Random diskRandom;
    private final Consumer<SimDisk> defects;
    private final List<LogModel> models = new ArrayList<>();
    private final Deque<String> trace = new ArrayDeque<>();
    private final ModelStarts starts = new ModelStarts();
    private long nowMs = 1_000_000;
    private SimDisk disk;
    private ManualWorkers workers = new ManualWorkers();
    private DiskLogStore store;
    private int topicIds;

    /** The ways in which a run of the store ends. */
    enum End {
        STOP,
        KILL,
        POWER_FAILURE
    }

    ModelRun(long seed, int actions) throws IOException {
        this(seed, actions, disk -> {});
    }

    /** @param defects adds faults to the disk at each start */
    ModelRun(long seed, int actions, Consumer<SimDisk> defects) throws IOException {
        this.actions = actions;
        this.defects = defects;
        random = new Random(seed);
        diskRandom = new Random(~seed);
        ignoresCase = seed % 5 == 0;
        disk = ignoresCase ? SimDisk.ignoringCase(() -> nowMs, diskRandom) : new SimDisk(() -> nowMs, diskRandom);
        disk.shortWrites(random.nextBoolean());
        preallocates = seed % 3 != 0;
        hasLongSegments = seed % 6 == 1;
        defects.accept(disk);
        store = open();
        for (int i = 0; i < 3; i++) {
            models.add(newModel(i));
        }
        models.forEach(model -> log(model).listen(model.listener()));
    }

    private LogModel newModel(int index) {
        Uuid topicId = new Uuid(1, ++topicIds);
        TopicIdPartition partition = ignoresCase
                ? new TopicIdPartition(topicId, 0, List.of("tt", "Tt", "TT").get(index))
                : new TopicIdPartition(topicId, index, "t");
        return new LogModel(partition, logConfig(), random, () -> nowMs, this::startWrite);
    }

    /** An event loop delays some writes, while other threads go on. */
    private void startWrite(Runnable write) {
        if (random.nextInt(4) == 0) {
            workers.later(write);
        } else {
            write.run();
        }
    }

    private LogConfig logConfig() {
        return new LogConfig(
                random.nextInt(3) == 0 ? LogConfig.Durability.MEMORY : LogConfig.Durability.DISK,
                cleanup(),
                1_500 + random.nextInt(hasLongSegments ? 20_000 : 4_000),
                60_000,
                0,
                random.nextBoolean() ? 10 << 20 : 64,
                random.nextInt(600),
                30_000,
                -1,
                1_000,
                1 << 20,
                TimestampType.CREATE_TIME,
                Tiering.OFF);
    }

    private Cleanup cleanup() {
        Cleanup policy = List.of(Cleanup.DELETE, Cleanup.COMPACT, Cleanup.COMPACT, Cleanup.COMPACT_AND_DELETE)
                .get(random.nextInt(4));
        return policy.with(new Compaction(
                random.nextInt(3) == 0 ? random.nextInt(10_000) : 0,
                random.nextInt(3) == 0 ? 1 + random.nextInt(10_000) : Long.MAX_VALUE,
                random.nextDouble() / 2,
                random.nextInt(30_000)));
    }

    private DiskLogStore open() throws IOException {
        LogStoreConfig config = new LogStoreConfig(
                DIRECTORIES,
                () -> Instant.EPOCH,
                partition -> models.stream()
                        .filter(model -> model.partition.equals(partition))
                        .findFirst()
                        .map(model -> model.config),
                1,
                1,
                1 + random.nextInt(4_000),
                Long.MAX_VALUE / 2,
                ProducerBudget.perLog(1_000),
                SegmentBudget.unlimited(),
                OpenFileLimits.keeping(1 + random.nextInt(6)),
                new JournalConfig(1 + random.nextInt(3), 12 << 10, (12L << 10) * (4 + random.nextInt(6))),
                0,
                preallocates,
                new CleanerConfig(
                        1 + random.nextInt(2),
                        Double.MAX_VALUE,
                        (long) KeyOffsets.ENTRY_BYTES * (20 + random.nextInt(100)),
                        0.9,
                        1));
        return DiskLogStore.open(
                config.withClock(() -> Instant.ofEpochMilli(nowMs)), disk, workers, PreviousLogDirs.NONE);
    }

    PartitionLog log(LogModel model) {
        CompletableFuture<PartitionLog> opening = store.open(model.partition, model.config);
        while (!opening.isDone() && workers.step(random)) {
            Thread.onSpinWait();
        }
        assertThat(opening).isDone();
        try {
            return starts.track(model, opening.join());
        } catch (CompletionException e) {
            switch (e.getCause()) {
                case KafkaStorageException offline -> throw offline;
                case SimulatedCrash crash -> throw crash;
                case null, default -> throw e;
            }
        }
    }

    SimDisk disk() {
        return disk;
    }

    DiskLogStore store() {
        return store;
    }

    long nowMs() {
        return nowMs;
    }

    void passTime(int msMax) {
        nowMs += random.nextInt(msMax);
    }

    boolean step() {
        return workers.step(random);
    }

    void runWorkers() {
        workers.drain(random);
    }

    List<LogModel> models() {
        return List.copyOf(models);
    }

    LogModel randomModel() {
        return models.get(random.nextInt(models.size()));
    }

    /** Runs an action on a random log. It may fail only if the directory of the log is offline. */
    void onRandomLog(Consumer<LogModel> action) {
        LogModel model = randomModel();
        try {
            action.accept(model);
        } catch (KafkaStorageException | UncheckedIOException e) {
            assertThat(isOnline(model))
                    .as("directory of %s: %s", model.partition, e)
                    .isFalse();
        }
    }

    private boolean isOnline(LogModel model) {
        return store.opened(model.partition)
                .map(log -> ((RelocatableLog) log).current().volume().isOnline())
                .orElse(areAllOnline());
    }

    boolean areAllOnline() {
        return store.directories().stream().allMatch(LogStore.Directory::online);
    }

    void run() throws IOException {
        run(0);
    }

    /**
     * Runs all actions, with a crash at the given change of the disk. 0 stands for none.
     *
     * @return whether the first run of the store had that many changes
     */
    boolean run(int crashAt) throws IOException {
        SimDisk first = disk;
        if (crashAt > 0) {
            disk.crashAtChange(crashAt);
        }
        for (int i = 0; i < actions; i++) {
            nowMs += random.nextInt(500);
            try {
                runAction(crashAt > 0 && disk.equals(first));
            } catch (SimulatedCrash e) {
                restart(randomCrash());
            }
        }
        finish();
        return crashAt > 0 && first.changes() >= crashAt;
    }

    /** Restarts the store on a healthy disk, and checks all logs. */
    private void finish() throws IOException {
        disk.crashAtChange(Integer.MAX_VALUE);
        restart(End.STOP);
        models.forEach(model -> model.check(log(model)));
        MoveLogAction.completeAll(this);
        models.forEach(model -> model.check(log(model)));
        assertThat(store.uncleanable()).isEmpty();
    }

    /** Number of records that compaction has removed. */
    int compactedRecords() {
        return models.stream().mapToInt(LogModel::compactedRecords).sum();
    }

    private void runAction(boolean mayNotEnd) throws IOException {
        int at = random.nextInt(
                ModelAction.ALL.stream().mapToInt(ModelAction.Weighted::weight).sum());
        for (ModelAction.Weighted next : ModelAction.ALL) {
            at -= next.weight();
            if (at < 0) {
                if (!mayNotEnd || !next.endsRun()) {
                    note(next.name());
                    next.action().on(this);
                }
                return;
            }
        }
    }

    void note(String what) {
        if (trace.size() == MAX_TRACE) {
            trace.removeFirst();
        }
        trace.add(what);
    }

    /** Returns the last actions. */
    String trace() {
        return String.join(", ", trace);
    }

    void checkRetention(Runnable retention) {
        if (!areAllOnline()) {
            return;
        }
        List<Long> before =
                models.stream().map(model -> log(model).logStartOffset()).toList();
        // A truncation that has waited for space can complete meanwhile, and move the start too.
        List<LogModel> truncating =
                models.stream().filter(LogModel::isBeingTruncated).toList();
        retention.run();
        if (!areAllOnline()) {
            return;
        }
        for (int i = 0; i < before.size(); i++) {
            LogModel model = models.get(i);
            long start = log(model).logStartOffset();
            if (!truncating.contains(model)) {
                new ModelRetention(model).check(before.get(i), start, nowMs);
            }
        }
    }

    /** Deletes a log, and creates another one with the same name. */
    void replace(LogModel model) {
        if (!areAllOnline()) {
            return;
        }
        LogModel successor = newModel(models.indexOf(model));
        var removed = store.delete(model.partition);
        models.set(models.indexOf(model), successor);
        var opening = store.open(successor.partition, successor.config);
        runWorkers();
        if (!opening.isDone()) {
            runWorkersWithSpace();
        }
        if (disk.hasCrashed()) {
            throw new SimulatedCrash(); // a future has caught the first one
        }
        if (!areAllOnline()) {
            return; // the next start deletes the old log
        }
        assertThat(removed).isCompleted();
        assertThat(opening).isCompleted();
        log(successor).listen(successor.listener());
    }

    /** Continues what waits for space. */
    void runWorkersWithSpace() {
        if (disk.isLimited()) {
            freeSpace();
            store.tick();
            runWorkers();
        }
    }

    private void freeSpace() {
        DIRECTORIES.forEach(directory -> disk.capacity(directory.getName(0).toString(), Long.MAX_VALUE));
    }

    /** Ends the run of the store and starts it on a healthy disk. That start may crash too. */
    void restart(End end) throws IOException {
        note("restart after " + end);
        if (end == End.STOP) {
            closeStore();
        }
        boolean lostPageCache = crash(end);
        while (!start(lostPageCache, diskRandom.nextInt(4) == 0)) {
            lostPageCache |= crash(randomCrash());
        }
    }

    private End randomCrash() {
        return diskRandom.nextBoolean() ? End.POWER_FAILURE : End.KILL;
    }

    /** Returns whether unflushed data may be lost. */
    private boolean crash(End end) {
        starts.beforeCrash();
        disk = end == End.POWER_FAILURE ? disk.afterPowerFailure() : disk.afterKill();
        return end == End.POWER_FAILURE;
    }

    /** Starts the store and opens all logs. Returns whether it did so without a crash. */
    private boolean start(boolean lostPageCache, boolean crashes) throws IOException {
        freeSpace();
        defects.accept(disk);
        disk.crashAtChange(crashes ? 1 + diskRandom.nextInt(30) : Integer.MAX_VALUE);
        workers = new ManualWorkers();
        try {
            store = open();
            for (LogModel model : models) {
                PartitionLog log = log(model);
                starts.check(model, log);
                assertThat(log.lostEndOffset())
                        .as("lost end of %s", model.partition)
                        .isEqualTo(-1);
                assertThat(log.damage()).isEmpty();
                model.reopened(log, lostPageCache);
                log.listen(model.listener());
            }
        } catch (SimulatedCrash e) {
            note("crash while logs are opened");
            return false;
        }
        disk.crashAtChange(Integer.MAX_VALUE);
        return true;
    }

    private void closeStore() {
        try {
            runWorkers();
            store.close();
        } catch (SimulatedCrash e) {
            disk.crashAtChange(Integer.MAX_VALUE);
        }
    }
}
