package io.millrace.replication.partition;

import io.millrace.replication.TestPartitionLog;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogListener;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A log that keeps only positions, at 100 bytes per record. Appends are queued until the test writes and flushes them.
 */
final class FakeLog extends TestPartitionLog {
    static final int RECORD_BYTES = 100;

    final Queue<LogAppend> queued = new ArrayDeque<>();
    private final TopicIdPartition partition;
    private LogConfig config;
    int fence = -1;
    long endReads;
    private @Nullable LogListener listener;
    private LogPosition end = new LogPosition(0, 0, 0);
    private LogPosition durableEnd = end;
    private @Nullable LogPosition firstUnstable;
    private long logStartOffset;

    FakeLog(TopicIdPartition partition, LogConfig config) {
        this.partition = partition;
        this.config = config;
    }

    /** Writes the oldest queued append, as one record. */
    void write() {
        LogAppend append = Objects.requireNonNull(queued.poll());
        long base = end.offset();
        end = new LogPosition(base + 1, 0, end.position() + RECORD_BYTES);
        append.onOutcome(new AppendOutcome.Appended(base, -1, end));
        listener().appended(end);
    }

    /** Completes the oldest queued append as a retry of the record at this offset. */
    void duplicate(long baseOffset) {
        Objects.requireNonNull(queued.poll()).onOutcome(new AppendOutcome.Duplicate(baseOffset, -1, baseOffset + 1));
    }

    void reject(Errors error) {
        Objects.requireNonNull(queued.poll()).onOutcome(new AppendOutcome.Refused(error, "rejected by the test"));
    }

    /** Makes all written records durable. */
    void flush() {
        durableEnd = end;
        listener().durable(end);
    }

    LogListener listener() {
        return Objects.requireNonNull(listener);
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
    public void reconfigure(LogConfig next) {
        config = next;
    }

    @Override
    public void listen(LogListener next) {
        listener = next;
        next.appended(end);
        next.durable(durableEnd);
    }

    @Override
    public void append(LogAppend append) {
        queued.add(append);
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
    public CompletableFuture<Long> advanceStart(long offset) {
        logStartOffset = Math.max(logStartOffset, offset);
        return CompletableFuture.completedFuture(logStartOffset);
    }

    @Override
    public LogPosition end() {
        endReads++;
        return end;
    }

    @Override
    public LogPosition durableEnd() {
        return durableEnd;
    }

    @Override
    public LogSlice read(long offset, int maxBytes, LogPosition limit, boolean atLeastOneBatch) {
        return LogSlice.empty();
    }

    @Override
    public Optional<Integer> latestEpoch() {
        return Optional.empty();
    }

    @Override
    public Optional<EpochEnd> endOf(int leaderEpoch, int currentLeaderEpoch) {
        return Optional.empty();
    }

    @Override
    public CompletableFuture<LogPosition> truncate(long offset) {
        return CompletableFuture.completedFuture(end);
    }

    @Override
    public CompletableFuture<LogPosition> restart(long offset) {
        return CompletableFuture.completedFuture(end);
    }

    @Override
    public long sizeInBytes() {
        return end.position();
    }

    /** Makes the records from here on unstable. */
    void openTransaction(LogPosition first) {
        firstUnstable = first;
    }

    void endTransaction() {
        firstUnstable = null;
    }

    @Override
    public LogPosition stableBefore(LogPosition highWatermark) {
        LogPosition first = firstUnstable;
        return first == null || first.offset() > highWatermark.offset() ? highWatermark : first;
    }

    @Override
    public void committed(long offset) {
        // not stored
    }

    @Override
    public long committed() {
        return 0;
    }
}
