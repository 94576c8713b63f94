package io.millrace.storage.partition;

import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LocalSegment;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogListener;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.LogSnapshot;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.SealedRange;
import io.millrace.storage.append.AppendTask;
import io.millrace.storage.append.LogQuery;
import io.millrace.storage.log.DamageReports;
import io.millrace.storage.log.LogState;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.read.SegmentExport;
import io.millrace.storage.read.TimestampLookup;
import io.millrace.storage.recovery.IncompleteProducers;
import io.millrace.storage.verification.LogProducer;
import io.millrace.storage.verification.Verifications;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.jspecify.annotations.Nullable;

/**
 * The log of a partition, in whichever log directory it is. During a truncation, and while a moved log changes its directory,
 * appends wait here in their order; reads continue.
 *
 * <p>Safe for any thread. A thread that has queued an append checks whether the log still accepts appends. If it was paused
 * meanwhile, the thread takes the append back and adds it to those that wait. This keeps the order of each thread's appends
 * without a lock.
 */
public final class RelocatableLog implements PartitionLog {
    private final LogOperations operations;
    private volatile Location location;
    private volatile @Nullable AppendTarget appendTarget;
    private volatile boolean deleted;

    /** Completed unless the log is paused. */
    private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);

    /** Appends that wait while the log is paused. Guards itself and changes of {@link #appendTarget}. */
    private final Queue<LogAppend> pendingAppends = new ArrayDeque<>();

    private volatile LogConfig config;
    private int leaderEpoch = -1;
    private volatile @Nullable LogListener listener;

    /**
     * The directory that the log is in.
     *
     * @param outdatedTo positions up to this offset may be from before the log was replaced, and must be looked up again
     */
    private record Location(SegmentedLog log, long outdatedTo) {
        LogPosition current(LogPosition position) {
            return position.offset() <= outdatedTo ? new LogPosition(position.offset(), -1, -1) : position;
        }
    }

    /** The log that accepts appends. Each {@link #resume} makes a new one, so that a thread notices a pause in between. */
    private static final class AppendTarget {
        private final SegmentedLog log;

        AppendTarget(SegmentedLog log) {
            this.log = log;
        }
    }

    public RelocatableLog(SegmentedLog log, LogOperations operations) {
        this.operations = operations;
        this.location = new Location(log, -1);
        this.appendTarget = new AppendTarget(log);
        this.config = log.config();
    }

    /** Returns the log in its present directory. */
    public SegmentedLog current() {
        return location.log;
    }

    /** Marks the log as deleted, before {@link LogOperations#cancel}: no operation starts after that. */
    public void deleted() {
        deleted = true;
    }

    public boolean isDeleted() {
        return deleted;
    }

    /**
     * Stops appends until {@link #resume}. Requests other than appends and reads are repeated after that.
     *
     * @param last runs on the appender thread behind the last append
     */
    public <T> CompletableFuture<T> pause(LogQuery.Body<T> last) {
        resumed = new CompletableFuture<>();
        synchronized (pendingAppends) {
            appendTarget = null;
        }
        return location.log.withWriter(LogQuery.Purpose.PAUSE, writer -> {
            writer.pause();
            return last.with(writer);
        });
    }

    /** Continues with the appends that wait, and then with new ones. */
    public void resume() {
        SegmentedLog log = location.log;
        log.resume();
        synchronized (pendingAppends) {
            while (!pendingAppends.isEmpty()) {
                log.queue(pendingAppends.remove());
            }
            appendTarget = new AppendTarget(log);
        }
        resumed.complete(null);
    }

    /** Replaces the paused log by one with the same records in another directory. */
    public synchronized void relocated(SegmentedLog there) {
        there.takeOver(location.log);
        replace(there);
        LogListener present = listener;
        if (present != null) {
            there.listen(present);
        }
    }

    /** Replaces the paused log by one that was opened in its directory after a truncation. */
    synchronized void truncated(SegmentedLog reopened) {
        replace(reopened);
        LogListener present = listener;
        if (present != null) {
            reopened.state().listenAfterTruncation(present);
        }
    }

    private void replace(SegmentedLog next) {
        Location before = location;
        location =
                new Location(next, Math.max(before.outdatedTo, before.log.end().offset()));
        next.reconfigure(config);
        next.state().leaderEpoch(leaderEpoch);
        before.log.listen(NoListener.INSTANCE);
    }

    @Override
    public void append(LogAppend append) {
        AppendTarget target = appendTarget;
        if (target == null) {
            appendLater(append);
            return;
        }
        AppendTask task = target.log.submit(append);
        if (!target.equals(appendTarget) && task.takeBack()) {
            append(append);
        }
    }

    private void appendLater(LogAppend append) {
        synchronized (pendingAppends) {
            if (appendTarget == null) {
                pendingAppends.add(append);
                return;
            }
        }
        append(append);
    }

    /** Sends a request to the log's writer, and repeats it if the log was paused. */
    private <T> CompletableFuture<T> whenResumed(Function<SegmentedLog, CompletableFuture<T>> request) {
        return resumed.thenCompose(nothing -> request.apply(location.log))
                .exceptionallyCompose(failure -> isPaused(failure)
                        ? whenResumed(request)
                        : CompletableFuture.failedFuture(failure.getCause() == null ? failure : failure.getCause()));
    }

    private static boolean isPaused(Throwable failure) {
        return failure instanceof ReplicaNotAvailableException
                || failure.getCause() instanceof ReplicaNotAvailableException;
    }

    /** Reads, and repeats a failed read if the log has changed its directory meanwhile. */
    private <T> T read(Function<Location, T> request) {
        while (true) {
            Location seen = location;
            try {
                return request.apply(seen);
            } catch (KafkaStorageException e) {
                if (seen.equals(location)) {
                    throw e;
                }
            }
        }
    }

    @Override
    public TopicIdPartition partition() {
        return location.log.partition();
    }

    @Override
    public LogConfig config() {
        return config;
    }

    @Override
    public synchronized void reconfigure(LogConfig changed) {
        config = changed;
        location.log.reconfigure(changed);
    }

    @Override
    public synchronized void fence(int epoch) {
        leaderEpoch = Math.max(leaderEpoch, epoch);
        location.log.state().leaderEpoch(leaderEpoch);
    }

    @Override
    public synchronized void listen(LogListener newListener) {
        listener = newListener;
        location.log.listen(newListener);
    }

    @Override
    public long logStartOffset() {
        return location.log.logStartOffset();
    }

    @Override
    public long localStartOffset() {
        return location.log.state().localStartOffset();
    }

    @Override
    public long deletedOffset() {
        return location.log.state().start().offset();
    }

    @Override
    public boolean isRecent(long offset) {
        return location.log.state().cachedTail().covers(offset);
    }

    @Override
    public void expectRead(int reader, long offset) {
        location.log.expectRead(reader, offset);
    }

    @Override
    public LogPosition end() {
        return location.log.end();
    }

    @Override
    public LogPosition durableEnd() {
        return location.log.state().durable();
    }

    @Override
    public LogSlice read(long offset, int maxBytes, LogPosition limit, boolean atLeastOneBatch) {
        return read(seen -> seen.log.read(offset, maxBytes, seen.current(limit), atLeastOneBatch));
    }

    @Override
    public long lostEndOffset() {
        return location.log.state().lostEnd().offset();
    }

    @Override
    public CompletableFuture<Void> forgetLostEnd() {
        return whenResumed(SegmentedLog::forgetLostEnd);
    }

    @Override
    public CompletableFuture<Void> requestCompaction() {
        return whenResumed(SegmentedLog::requestCompaction);
    }

    @Override
    public CompletableFuture<Void> raiseLostEnd(long offset) {
        return whenResumed(log -> log.raiseLostEnd(offset));
    }

    @Override
    public CompletableFuture<LogPosition> skipLostEnd() {
        return operations.start(new LogTruncation(this, LogTruncation.SKIP_LOST_END, false));
    }

    @Override
    public boolean hasUnknownTransactions() {
        return location.log.state().incompleteProducersFrom() != IncompleteProducers.NONE;
    }

    @Override
    public List<LogDamage> damage() {
        LogState state = location.log.state();
        return state.segments().damageFrom(state.localStartOffset());
    }

    @Override
    public CompletableFuture<Void> suspect(long fromOffset, long toOffset) {
        return location.log.volume().suspect(partition(), fromOffset, toOffset, DamageReports.Evidence.FAILED_READ);
    }

    @Override
    public Optional<TimestampedOffset> firstAtOrAfter(long timestampMs, long limitOffset) {
        return read(seen ->
                new TimestampLookup(seen.log.volume(), seen.log.state()).firstAtOrAfter(timestampMs, limitOffset));
    }

    @Override
    public Optional<TimestampedOffset> maxTimestamp(long limitOffset) {
        return read(seen -> new TimestampLookup(seen.log.volume(), seen.log.state()).maxTimestamp(limitOffset));
    }

    @Override
    public Optional<Integer> latestEpoch() {
        return location.log.state().visibleEpochs().latest();
    }

    @Override
    public Optional<Integer> epochAt(long offset) {
        return location.log.state().visibleEpochs().epochAt(offset);
    }

    @Override
    public Optional<EpochEnd> endOf(int epoch, int currentLeaderEpoch) {
        return location.log.endOf(epoch, currentLeaderEpoch);
    }

    @Override
    public CompletableFuture<Long> advanceStart(long offset) {
        return whenResumed(log -> log.advanceStart(offset));
    }

    @Override
    public CompletableFuture<LogPosition> truncate(long offset) {
        return operations.start(new LogTruncation(this, offset, false));
    }

    @Override
    public CompletableFuture<LogPosition> restart(long offset) {
        return operations.start(new LogTruncation(this, offset, true));
    }

    @Override
    public CompletableFuture<LogPosition> restart(LogSnapshot snapshot) {
        return ProducerSnapshot.isValid(snapshot.producers().slice())
                ? operations.start(new LogTruncation(this, snapshot))
                : CompletableFuture.failedFuture(new CorruptRecordException(
                        "the producer snapshot of " + partition() + " at offset " + snapshot.offset() + " is damaged"));
    }

    @Override
    public List<LocalSegment> segmentsFrom(long offset) {
        return read(seen -> new SegmentExport(seen.log.volume(), seen.log.state()).segmentsFrom(offset));
    }

    @Override
    public Optional<SealedRange> sealedRange(long offset, long limitOffset) {
        return read(seen -> new SegmentExport(seen.log.volume(), seen.log.state()).sealedRange(offset, limitOffset));
    }

    /** Opens the log again, so that producers and transactions are loaded from its batches. Appends wait meanwhile. */
    public CompletableFuture<Void> reload() {
        return operations
                .start(new LogTruncation(this, LogTruncation.RELOAD, false))
                .thenRun(() -> {});
    }

    @Override
    public Object history() {
        return location.log.state().history();
    }

    @Override
    public long compactedTo() {
        return location.log.volume().cleanedOffsets().changedTo(partition());
    }

    @Override
    public long sizeInBytes() {
        return location.log.sizeInBytes();
    }

    @Override
    public long retainedBytes() {
        return location.log.retainedBytes();
    }

    @Override
    public boolean isInFullDirectory() {
        return location.log.volume().isShortOfSpace();
    }

    @Override
    public LogPosition stableBefore(LogPosition highWatermark) {
        return read(seen -> seen.log.stableBefore(highWatermark));
    }

    @Override
    public void committed(long offset) {
        location.log.state().committed(offset);
    }

    @Override
    public long committed() {
        return location.log.committed();
    }

    @Override
    public OptionalLong firstUnstableOffset() {
        return location.log.state().unstable().firstOffset();
    }

    @Override
    public List<AbortedRecords> abortedTransactions(long fromOffset, long toOffset) {
        return read(seen -> seen.log.abortedTransactions(fromOffset, toOffset));
    }

    @Override
    public Verifications verifications() {
        return location.log.verifications();
    }

    @Override
    public CompletableFuture<List<LogProducer>> producers() {
        return whenResumed(SegmentedLog::producers);
    }

    /** Takes the place of the listener in a log that was replaced: the new log informs the listener. */
    private enum NoListener implements LogListener {
        INSTANCE;

        @Override
        public void appended(LogPosition end) {}

        @Override
        public void durable(LogPosition end) {}

        @Override
        public void failed(Throwable cause) {}
    }
}
