package io.millrace.storage;

import io.millrace.storage.journal.JournalConfig;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.segment.SegmentName;
import io.millrace.storage.sim.ManualWorkers;
import io.millrace.storage.sim.SimDisk;
import io.millrace.storage.store.DiskLogStore;
import io.millrace.system.BrokerClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/** A store on a simulated disk. Its workers run only in {@link #runWorkers}, which most methods call before they return. */
public final class SimStore {
    private final Random random;
    private LogStoreConfig config;
    private SimDisk disk;
    private ManualWorkers workers = new ManualWorkers();
    private DiskLogStore store;

    public SimStore(String... directories) throws IOException {
        this(1, directories);
    }

    /** @param seed determines the order of the workers and what a crash loses */
    public SimStore(long seed, String... directories) throws IOException {
        this(seed, BrokerClock.SYSTEM, directories);
    }

    public SimStore(long seed, BrokerClock clock, String... directories) throws IOException {
        random = new Random(seed);
        disk = new SimDisk(() -> 0, random);
        LogStoreConfig defaults =
                LogStoreConfig.of(Arrays.stream(directories).map(Path::of).toArray(Path[]::new));
        config = new LogStoreConfig(
                defaults.directories(),
                clock,
                defaults.configs(),
                defaults.retentionCheckIntervalMs(),
                defaults.checkpointIntervalMs(),
                1,
                defaults.producerIdExpirationMs(),
                defaults.producers(),
                defaults.segments(),
                defaults.openFiles(),
                defaults.journal(),
                0,
                true,
                CleanerConfig.DEFAULTS);
        store = DiskLogStore.open(config, disk, workers, PreviousLogDirs.NONE);
    }

    public LogStoreConfig config() {
        return config;
    }

    public SimDisk disk() {
        return disk;
    }

    public ManualWorkers workers() {
        return workers;
    }

    public DiskLogStore store() {
        return store;
    }

    public Random random() {
        return random;
    }

    /** Runs all workers until they have nothing to do. */
    public void runWorkers() {
        workers.drain(random);
    }

    public static TopicIdPartition partition(int number) {
        return new TopicIdPartition(new Uuid(1, 1), number, "t");
    }

    public PartitionLog log(int number, LogConfig logConfig) {
        return log(partition(number), logConfig);
    }

    public PartitionLog log(TopicIdPartition partition, LogConfig logConfig) {
        var opening = store.open(partition, logConfig);
        runWorkers();
        return opening.join();
    }

    public AppendOutcome append(PartitionLog log, ByteBuffer batches) {
        return append(log, batches, LogAppend.Origin.CLIENT);
    }

    /** Appends batches, with a confirmed verification if they start a transaction. */
    public AppendOutcome append(PartitionLog log, ByteBuffer batches, LogAppend.Origin origin) {
        List<AppendOutcome> outcomes = new ArrayList<>();
        log.append(LogAppend.of(batches, 0, origin, TestStore.verified(log, batches), outcomes::add));
        runWorkers();
        return outcomes.getFirst();
    }

    /** Returns the path of a segment's file. */
    public static Path file(PartitionLog log, long baseOffset, String suffix) {
        return SegmentName.path(((RelocatableLog) log).current().state().path(), baseOffset, suffix);
    }

    /** Starts again after a power failure, which loses data that was not flushed. */
    public void losePower() throws IOException {
        startOn(disk.afterPowerFailure());
    }

    /** Starts again after the process was killed. The page cache survives. */
    public void kill() throws IOException {
        startOn(disk.afterKill());
    }

    /** Starts on another disk, which has unlimited space. */
    public void startOn(SimDisk next) throws IOException {
        disk = next;
        disk.capacity("a", Long.MAX_VALUE);
        workers = new ManualWorkers();
        store = DiskLogStore.open(config, disk, workers, PreviousLogDirs.NONE);
    }

    /** Stops cleanly and starts again with another journal and other limits of open files. */
    public void restart(JournalConfig journal, OpenFileLimits openFiles) throws IOException {
        restart(before -> new LogStoreConfig(
                before.directories(),
                before.clock(),
                before.configs(),
                before.retentionCheckIntervalMs(),
                before.checkpointIntervalMs(),
                LogStoreConfig.of(Path.of("/")).checkpointBytes(),
                before.producerIdExpirationMs(),
                before.producers(),
                before.segments(),
                openFiles,
                journal,
                before.reserveBytes(),
                before.preallocates(),
                before.cleaner()));
    }

    /** Opens the logs with the numbers from 0 on. */
    public List<PartitionLog> logs(int count, LogConfig logConfig) {
        return IntStream.range(0, count).mapToObj(i -> log(i, logConfig)).toList();
    }

    /** Appends a record to each of the logs, as one request does. */
    public void appendTo(List<PartitionLog> logs, String value) {
        logs.forEach(log -> log.append(LogAppend.of(Batches.batch(1_000, value), 0, LogAppend.Origin.CLIENT, _ -> {})));
        workers.drain("log-appender " + config.directories().getFirst());
        runWorkers();
    }

    /** Stops cleanly and starts again with another configuration. */
    public void restart(UnaryOperator<LogStoreConfig> change) throws IOException {
        config = change.apply(config);
        restart();
    }

    /** Stops cleanly and starts again. */
    public void restart() throws IOException {
        runWorkers();
        store.close();
        workers = new ManualWorkers();
        store = DiskLogStore.open(config, disk, workers, PreviousLogDirs.NONE);
    }
}
