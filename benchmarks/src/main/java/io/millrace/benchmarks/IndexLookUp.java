package io.millrace.benchmarks;

import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogSlice;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PartitionLog.TimestampedOffset;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.store.LogDirectories;
import java.io.IOException;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** Measures the search for an offset and for a timestamp, in a log of 256 MB with batches of 1 KB. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class IndexLookUp {
    private static final int RECORDS = 9;
    private static final int BATCHES_IN_FLIGHT = 1_000;

    /** A multiple of {@link #BATCHES_IN_FLIGHT}. */
    @Param("256000")
    private int batches;

    private final SplittableRandom random = new SplittableRandom(1);
    private @Nullable TemporaryDirectory temporary;
    private @Nullable LogStore store;
    private @Nullable PartitionLog log;
    private long end;

    @Setup
    public void writeLog() throws IOException {
        TemporaryDirectory directory = new TemporaryDirectory();
        temporary = directory;
        LogStore opened = LogDirectories.open(LogStoreConfig.of(directory.path()), PreviousLogDirs.NONE);
        store = opened;
        PartitionLog written = opened.open(new TopicIdPartition(Uuid.randomUuid(), 0, "t"), LogConfig.DEFAULTS)
                .join();
        for (int i = 0; i < batches; i += BATCHES_IN_FLIGHT) {
            CompletableFuture<AppendOutcome> last = new CompletableFuture<>();
            for (int k = i; k < i + BATCHES_IN_FLIGHT; k++) {
                boolean isLast = k == i + BATCHES_IN_FLIGHT - 1;
                written.append(LogAppend.of(
                        BenchmarkBatches.batch("none", RECORDS, 1_000_000L + k),
                        0,
                        LogAppend.Origin.CLIENT,
                        outcome -> {
                            if (isLast) {
                                last.complete(outcome);
                            }
                        }));
            }
            last.join();
        }
        log = written;
        end = written.end().offset();
    }

    @Benchmark
    public int offset() {
        LogSlice slice = log().read(random.nextLong(end), 1, log().end(), true);
        slice.release();
        return slice.sizeInBytes();
    }

    @Benchmark
    public Optional<TimestampedOffset> time() {
        return log().firstAtOrAfter(1_000_000L + random.nextInt(batches), end);
    }

    private PartitionLog log() {
        if (log == null) {
            throw new IllegalStateException("The benchmark is not set up");
        }
        return log;
    }

    @TearDown
    public void close() {
        if (store != null && temporary != null) {
            store.close();
            temporary.close();
        }
    }
}
