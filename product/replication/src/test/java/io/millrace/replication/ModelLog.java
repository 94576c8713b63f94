package io.millrace.replication;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.validation.TestBatches;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LocalSegment;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogListener;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Log in memory. Appends are written at once and flushed after a delay; a crash removes the batches that were not
 * flushed, and the listener.
 */
public final class ModelLog extends TestPartitionLog {
    private final TopicIdPartition partition;
    private final VirtualTime time;
    private final LongSupplier flushMs;
    private final List<ByteBuffer> batches = new ArrayList<>();
    private final List<LogAppend> waiting = new ArrayList<>();
    private long logStartOffset;
    private long durable;
    private long committed;
    private int fence = -1;
    private int truncations;
    private int run;
    private @Nullable LogListener listener;

    private LogConfig config = LogConfig.DEFAULTS;
    private long recordTimestampMs;

    public ModelLog(TopicIdPartition partition, VirtualTime time, LongSupplier flushMs) {
        this.partition = partition;
        this.time = time;
        this.flushMs = flushMs;
    }

    public List<ByteBuffer> batches() {
        return batches;
    }

    void crash() {
        removeFrom(durable);
        listener = null;
        waiting.clear();
        truncations = 0;
        fence = -1;
        run++;
        committed = Math.min(committed, durable);
    }

    private void removeFrom(long offset) {
        batches.removeIf(batch -> RecordBatchFormat.lastOffset(batch, 0) >= offset);
        durable = Math.min(durable, endOffset());
    }

    private long endOffset() {
        return batches.isEmpty() ? logStartOffset : RecordBatchFormat.lastOffset(batches.getLast(), 0) + 1;
    }

    /** Runs a task after the delay of a flush, unless the broker crashes before. */
    private void afterFlush(Runnable task) {
        int started = run;
        var _ = time.schedule(
                () -> {
                    if (run == started) {
                        task.run();
                    }
                },
                flushMs.getAsLong(),
                TimeUnit.MILLISECONDS);
    }

    private void notifyListener(Consumer<LogListener> event) {
        if (listener != null) {
            event.accept(listener);
        }
    }

    @Override
    public void append(LogAppend append) {
        if (truncations > 0) {
            waiting.add(append);
            return;
        }
        AppendOutcome rejection = rejection(append);
        if (rejection != null) {
            append.onOutcome(rejection);
            return;
        }
        ByteBuffer appended = append.batches();
        for (int at = appended.position(); at < appended.limit(); at += RecordBatchFormat.sizeInBytes(appended, at)) {
            ByteBuffer batch = TestBatches.copy(appended.slice(at, RecordBatchFormat.sizeInBytes(appended, at)));
            if (append.origin() != Origin.REPLICATION) {
                RecordBatchFormat.assign(batch, 0, endOffset(), append.leaderEpoch());
            }
            batches.add(batch);
        }
        LogPosition end = end();
        notifyListener(target -> target.appended(end));
        append.onOutcome(new AppendOutcome.Appended(end.offset() - 1, -1, end));
        afterFlush(() -> flushed(Math.min(end.offset(), endOffset())));
    }

    private @Nullable AppendOutcome rejection(LogAppend append) {
        if (append.leaderEpoch() < fence) {
            return new AppendOutcome.Refused(Errors.NOT_LEADER_OR_FOLLOWER, "fenced");
        }
        long base =
                RecordBatchFormat.baseOffset(append.batches(), append.batches().position());
        if (append.origin() == Origin.REPLICATION
                && (config.cleanup().compacts() ? base < endOffset() : base != endOffset())) {
            throw new AssertionError(
                    "a batch at offset " + base + " was appended to a log that ends at " + endOffset());
        }
        return null;
    }

    private void flushed(long offset) {
        if (offset > durable) {
            durable = offset;
            notifyListener(target -> target.durable(position(offset)));
        }
    }

    private static LogPosition position(long offset) {
        return new LogPosition(offset, 0, Math.toIntExact(offset));
    }

    @Override
    public CompletableFuture<LogPosition> truncate(long offset) {
        CompletableFuture<LogPosition> done = new CompletableFuture<>();
        truncations++;
        afterFlush(() -> {
            removeFrom(offset);
            durable = endOffset();
            committed = Math.min(committed, durable);
            notifyListener(target -> target.truncated(end()));
            truncations--;
            List<LogAppend> queued = List.copyOf(waiting);
            waiting.clear();
            queued.forEach(this::append);
            done.complete(end());
        });
        return done;
    }

    @Override
    public CompletableFuture<LogPosition> restart(long offset) {
        return truncate(0).thenApply(_ -> {
            logStartOffset = offset;
            durable = offset;
            return end();
        });
    }

    @Override
    public Optional<Integer> latestEpoch() {
        return batches.isEmpty() ? Optional.empty() : Optional.of(RecordBatchFormat.leaderEpoch(batches.getLast(), 0));
    }

    @Override
    public Optional<EpochEnd> endOf(int leaderEpoch, int currentLeaderEpoch) {
        if (leaderEpoch == currentLeaderEpoch) {
            return Optional.of(new EpochEnd(leaderEpoch, endOffset()));
        }
        int lastEpoch = -1;
        for (ByteBuffer batch : batches) {
            int epoch = RecordBatchFormat.leaderEpoch(batch, 0);
            if (epoch > leaderEpoch) {
                return Optional.of(
                        new EpochEnd(lastEpoch < 0 ? leaderEpoch : lastEpoch, RecordBatchFormat.baseOffset(batch, 0)));
            }
            lastEpoch = epoch;
        }
        return lastEpoch < 0 ? Optional.empty() : Optional.of(new EpochEnd(lastEpoch, endOffset()));
    }

    @Override
    public TopicIdPartition partition() {
        return partition;
    }

    @Override
    public LogConfig config() {
        return config;
    }

    @Override
    public void reconfigure(LogConfig changed) {
        config = changed;
    }

    public void removeTimestamps() {
        recordTimestampMs = -1;
    }

    @Override
    public Optional<TimestampedOffset> firstAtOrAfter(long timestampMs, long limitOffset) {
        return Optional.of(new TimestampedOffset(recordTimestampMs, logStartOffset(), -1))
                .filter(first -> first.timestampMs() >= timestampMs && first.offset() < limitOffset);
    }

    /** All records count as written at time 0. */
    @Override
    public List<LocalSegment> segmentsFrom(long offset) {
        return List.of(new LocalSegment(offset, endOffset(), 1, 0, false));
    }

    @Override
    public void listen(LogListener next) {
        listener = Objects.requireNonNull(next);
        next.appended(end());
        next.durable(durableEnd());
    }

    @Override
    public void fence(int leaderEpoch) {
        fence = Math.max(fence, leaderEpoch);
    }

    @Override
    public long logStartOffset() {
        return logStartOffset;
    }

    @Override
    public LogPosition end() {
        return position(endOffset());
    }

    @Override
    public LogPosition durableEnd() {
        return position(durable);
    }

    @Override
    public void committed(long offset) {
        committed = offset;
    }

    @Override
    public long committed() {
        return committed;
    }

    @Override
    public LogPosition stableBefore(LogPosition highWatermark) {
        return highWatermark;
    }

    @Override
    public LogSlice read(long offset, int maxBytes, LogPosition limit, boolean atLeastOneBatch) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long sizeInBytes() {
        return 0;
    }
}
