package io.millrace.storage.compact;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.Batches;
import io.millrace.storage.Batches.Keyed;
import io.millrace.storage.CleanerConfig;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogConfig.Cleanup;
import io.millrace.storage.LogConfig.Compaction;
import io.millrace.storage.LogConfig.Durability;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.TestStore;
import io.millrace.storage.Tiering;
import io.millrace.storage.sim.ManualWorkers;
import io.millrace.storage.sim.SimDisk;
import io.millrace.storage.sim.SimulatedCrash;
import io.millrace.storage.store.DiskLogStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/** A store with compacted logs on a simulated disk. The test controls its workers and its clock. */
public final class CompactionStore {
    static final Path DATA = Path.of("/data");
    static final CleanerConfig CLEANER = new CleanerConfig(1, Double.MAX_VALUE, 1 << 20, 0.9, 1);

    final Random random;
    long nowMs = 1_000_000;
    SimDisk disk;
    ManualWorkers workers = new ManualWorkers();
    DiskLogStore store;
    private CleanerConfig cleaner;
    private LogConfig config;

    CompactionStore(long seed, CleanerConfig cleaner, LogConfig config) throws IOException {
        random = new Random(seed);
        disk = new SimDisk(() -> nowMs, random);
        this.cleaner = cleaner;
        this.config = config;
        store = open();
    }

    /** Returns {@link #CLEANER} with another number of threads. */
    static CleanerConfig cleaner(int threads) {
        return new CleanerConfig(
                threads, CLEANER.maxBytesPerSecond(), CLEANER.keyBytes(), CLEANER.keyLoadFactor(), CLEANER.backoffMs());
    }

    CompactionStore() throws IOException {
        this(1, CLEANER, compacted(1_000, Compaction.DEFAULTS));
    }

    public static LogConfig compacted(int segmentBytes, Compaction compaction) {
        return compacted(segmentBytes, compaction, Durability.DISK);
    }

    static LogConfig compacted(int segmentBytes, Compaction compaction, Durability durability) {
        return new LogConfig(
                durability,
                Cleanup.COMPACT.with(compaction),
                segmentBytes,
                Long.MAX_VALUE,
                0,
                10 << 20,
                200,
                -1,
                -1,
                0,
                1 << 20,
                TimestampType.CREATE_TIME,
                Tiering.OFF);
    }

    private DiskLogStore open() throws IOException {
        LogStoreConfig defaults = LogStoreConfig.of(DATA);
        LogStoreConfig storeConfig = new LogStoreConfig(
                defaults.directories(),
                () -> Instant.ofEpochMilli(nowMs),
                partition -> Optional.of(config),
                1,
                1,
                1,
                defaults.producerIdExpirationMs(),
                defaults.producers(),
                defaults.segments(),
                defaults.openFiles(),
                defaults.journal(),
                0,
                true,
                cleaner);
        return DiskLogStore.open(storeConfig, disk, workers, PreviousLogDirs.NONE);
    }

    /** Runs all workers until they have nothing to do. */
    void runWorkers() {
        workers.drain(random);
    }

    static TopicIdPartition partition(int index) {
        return new TopicIdPartition(new Uuid(9, 9), index, "t");
    }

    PartitionLog log(int index) {
        var opening = store.open(partition(index), config);
        runWorkers();
        return opening.join();
    }

    Path path(int index) {
        return DATA.resolve("topics/t-" + index);
    }

    void configure(LogConfig changed) {
        config = changed;
        log(0).reconfigure(changed);
    }

    void append(PartitionLog log, ByteBuffer batch) {
        Origin origin = RecordBatchFormat.isControl(batch, 0) ? Origin.COORDINATOR : Origin.CLIENT;
        List<AppendOutcome> outcome = new ArrayList<>();
        log.append(LogAppend.of(batch, 0, origin, TestStore.verified(log, batch), outcome::add));
        runWorkers();
        assertThat(outcome).hasOnlyElementsOfType(AppendOutcome.Appended.class);
        log.committed(log.durableEnd().offset());
    }

    void put(PartitionLog log, String key, @Nullable String value) {
        append(log, Batches.keyed(nowMs, key, value));
    }

    void transact(PartitionLog log, long producerId, int sequence, String key, String value) {
        append(
                log,
                Batches.keyedTransactional(
                        Compression.NONE, producerId, sequence, List.of(new Keyed(0, nowMs, key, value))));
    }

    void end(PartitionLog log, long producerId, boolean commit) {
        append(log, Batches.marker(producerId, 0, commit, nowMs));
    }

    /** Fills the active segment and writes a checkpoint, so that everything before can be compacted. */
    void settle(PartitionLog log) {
        put(log, "filler", "f".repeat(890));
        put(log, "filler", "f".repeat(890));
        checkpoint();
    }

    void checkpoint() {
        store.checkpoint();
        runWorkers();
    }

    void clean() {
        store.clean();
        runWorkers();
    }

    /** Returns the committed records, without those of {@link #settle}. */
    List<String> committed(PartitionLog log) {
        LogPosition stable = log.stableBefore(log.durableEnd());
        List<AbortedRecords> aborted = log.abortedTransactions(log.logStartOffset(), stable.offset());
        List<String> seen = new ArrayList<>();
        for (ByteBuffer bytes : slices(log, stable)) {
            seen.addAll(Batches.committed(bytes, aborted));
        }
        seen.removeIf(line -> line.startsWith("filler="));
        return seen;
    }

    /** Returns all records, without those of {@link #settle}. */
    List<String> lines(PartitionLog log) {
        List<String> seen = new ArrayList<>();
        for (ByteBuffer bytes : slices(log, log.end())) {
            Batches.keyed(bytes).forEach(line -> seen.add(line.key() + "=" + line.value()));
        }
        seen.removeIf(line -> line.startsWith("filler="));
        return seen;
    }

    private static List<ByteBuffer> slices(PartitionLog log, LogPosition limit) {
        List<ByteBuffer> slices = new ArrayList<>();
        long next = log.logStartOffset();
        while (next < limit.offset()) {
            ByteBuffer bytes = TestStore.bytes(log.read(next, 1 << 20, limit, true));
            assertThat(bytes.hasRemaining())
                    .as("records from %d to %s", next, limit)
                    .isTrue();
            next = Batches.nextOffset(bytes.duplicate());
            slices.add(bytes);
        }
        return slices;
    }

    /** Compacts with a crash at the n-th change of the disk. Returns false if there were fewer changes. */
    boolean cleanUntilCrash(int n) {
        disk.crashAtChange(n);
        try {
            clean();
            return false;
        } catch (SimulatedCrash e) {
            return true;
        }
    }

    void restart(boolean losesPageCache) throws IOException {
        startOn(losesPageCache ? disk.afterPowerFailure() : disk.afterKill());
    }

    void startOn(SimDisk next) throws IOException {
        disk = next;
        workers = new ManualWorkers();
        store = open();
    }

    void reconfigure(CleanerConfig changed) {
        cleaner = changed;
        store.reconfigure(changed);
    }
}
