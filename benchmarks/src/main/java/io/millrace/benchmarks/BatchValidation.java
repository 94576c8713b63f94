package io.millrace.benchmarks;

import io.millrace.replication.partition.TopicSettings;
import io.millrace.replication.validation.QuickValidation;
import io.millrace.replication.validation.RecordBatchValidation;
import io.millrace.replication.validation.RecordConversion;
import io.millrace.replication.validation.RecordConversion.Converted;
import io.millrace.replication.validation.RejectedBatch;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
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
import org.openjdk.jmh.annotations.Warmup;

/** Measures the checks of a produced batch: checksum, header, decompression and records. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class BatchValidation {
    private static final short PRODUCE_VERSION = 13;

    @Param({"10", "160", "9500"})
    private int records;

    @Param({"none", "gzip", "snappy", "lz4", "zstd"})
    private String codec = "none";

    private long nowMs;
    private ByteBuffer batch = ByteBuffer.allocate(0);

    @Setup
    public void createBatch() {
        nowMs = System.currentTimeMillis();
        batch = BenchmarkBatches.batch(codec, records, nowMs);
        if (check() != null) {
            throw new IllegalStateException("The benchmark's batch is invalid: " + check());
        }
    }

    @Benchmark
    public @Nullable RejectedBatch check() {
        ByteBuffer received = batch.duplicate();
        TopicSettings settings = TopicSettings.DEFAULTS;
        RejectedBatch rejected = RecordBatchValidation.check(received, settings, PRODUCE_VERSION, nowMs, null);
        if (rejected != null || new QuickValidation().accepts(received, settings, nowMs, null)) {
            return rejected;
        }
        return new RecordConversion(settings, nowMs).convert(received) instanceof Converted.Rejected invalid
                ? invalid.reason()
                : null;
    }
}
