package io.millrace.storage.log;

import io.millrace.storage.LogConfig;
import io.millrace.storage.LogListener;
import io.millrace.storage.LogPosition;
import io.millrace.storage.segment.TransactionIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of an open log that all threads can read. The thread that holds the log's writer role changes it, except that the
 * flusher advances {@link #flushed} and {@link #durable}. The lock guards {@link #durable} and the listener, so that the listener
 * is called in order.
 */
public final class LogState {
    private static final Logger LOG = LoggerFactory.getLogger(LogState.class);

    private final TopicIdPartition partition;
    private final Path path;
    private volatile LogConfig config;
    private volatile SegmentList segments = SegmentList.EMPTY;
    private volatile Object history = new Object();
    private volatile LeaderEpochs epochs = LeaderEpochs.NONE;
    private volatile LogStart start;
    private volatile LogPosition end;
    private volatile LogPosition flushTarget;
    private volatile LogPosition durable;
    private volatile LogPosition flushed;
    private volatile @Nullable Runnable onFlush;
    private volatile LogPosition recoveryPoint;
    private volatile boolean newDirectory;
    private volatile UnstableTransactions.View unstable = UnstableTransactions.View.NONE;
    private volatile long committed;
    private volatile long journaledOffset;
    private volatile long urgentEndOffset;
    private volatile LostEnd lostEnd = LostEnd.NONE;
    private volatile SealedSegments savedSegments = SealedSegments.NONE;
    private volatile long incompleteProducersFrom = Long.MAX_VALUE;
    private final CachedTail cachedTail;
    private final ReaderOffsets readers = new ReaderOffsets();
    private volatile int leaderEpoch = -1;
    private final AtomicReference<@Nullable Refusal> refusal = new AtomicReference<>();
    private @Nullable LogListener listener;
    private final AtomicBoolean hasChanged = new AtomicBoolean();
    private volatile @Nullable Queue<LogState> changedLogs;

    /** The reason why a log rejects requests. */
    public record Refusal(Errors error, String message) {
        /** The log is paused for a truncation or a move. No other condition uses this error, so requests with it are repeated. */
        public static final Refusal PAUSED =
                new Refusal(Errors.REPLICA_NOT_AVAILABLE, "the log is being truncated or moved");
    }

    public LogState(TopicIdPartition partition, Path path, LogConfig config, LogStart start, LogPosition end) {
        this.partition = partition;
        this.path = path;
        this.config = config;
        this.start = start;
        this.end = end;
        this.cachedTail = new CachedTail(end);
        this.flushTarget = end;
        this.durable = end;
        this.flushed = end;
        this.recoveryPoint = Checkpoint.NOTHING_KNOWN.recoveryPoint();
    }

    public TopicIdPartition partition() {
        return partition;
    }

    public Path path() {
        return path;
    }

    public LogConfig config() {
        return config;
    }

    /** The records before it are compacted whatever the dirty ratio. */
    public long urgentEndOffset() {
        return urgentEndOffset;
    }

    public void urgentEndOffset(long offset) {
        urgentEndOffset = offset;
        changed();
    }

    public void reconfigure(LogConfig changed) {
        config = changed;
        changed();
    }

    public SegmentList segments() {
        return segments;
    }

    public void segments(SegmentList changed) {
        segments = changed;
    }

    /** See {@link io.millrace.storage.PartitionLog#history}. A truncation creates another state. */
    public Object history() {
        return history;
    }

    /** To be called after a repair has replaced a segment. */
    public void changeHistory() {
        history = new Object();
    }

    /** All epochs, including those before the log's start: a crash may undo a new start offset. */
    public LeaderEpochs epochs() {
        return epochs;
    }

    /** The epochs of the records that can be read. */
    public LeaderEpochs visibleEpochs() {
        return epochs.startingAt(logStartOffset());
    }

    public void epochs(LeaderEpochs changed) {
        epochs = changed;
    }

    public LogStart start() {
        return start;
    }

    public void start(LogStart changed) {
        start = changed;
    }

    public long logStartOffset() {
        return start.offsetWith(config.tiering().remote());
    }

    public long localStartOffset() {
        return start.localOffset();
    }

    public UnstableTransactions.View unstable() {
        return unstable;
    }

    public void unstable(UnstableTransactions.View changed) {
        unstable = changed;
    }

    /** The last high watermark that the log was told. */
    public long committed() {
        return committed;
    }

    public void committed(long offset) {
        if (committed != offset) {
            committed = offset;
            changed();
        }
    }

    /** The offset of the first damage that the producers were loaded across. {@link Long#MAX_VALUE} without one. */
    public long incompleteProducersFrom() {
        return incompleteProducersFrom;
    }

    public void incompleteProducersFrom(long offset) {
        incompleteProducersFrom = offset;
    }

    /** The oldest leader epoch whose appends are accepted. */
    public int leaderEpoch() {
        return leaderEpoch;
    }

    public void leaderEpoch(int oldest) {
        leaderEpoch = oldest;
    }

    public LogPosition end() {
        return end;
    }

    public LogPosition durable() {
        return durable;
    }

    /** Everything before this position is on disk in the log's own files, whatever its durability. */
    public LogPosition flushed() {
        return flushed;
    }

    public void flushed(LogPosition position) {
        flushed = position;
        changed();
        Runnable callback = onFlush;
        if (callback != null) {
            callback.run();
        }
    }

    /** The records before this offset survive a power failure, in the log's own files or in the journal. */
    public long flushedOrJournaledOffset() {
        return Math.max(journaledOffset, flushed.offset());
    }

    public void journaledTo(long offset) {
        journaledOffset = offset;
        changed();
    }

    /** See {@link io.millrace.storage.PartitionLog#lostEndOffset}. */
    public LostEnd lostEnd() {
        return lostEnd.behind(durable.offset());
    }

    public void lostEnd(LostEnd lost) {
        lostEnd = lost;
    }

    /** The contents of the log's file {@link SealedSegments#FILE}. */
    public SealedSegments savedSegments() {
        return savedSegments;
    }

    public void savedSegments(SealedSegments saved) {
        savedSegments = saved;
    }

    /** Returns the checksum of the transaction index of a position's segment, up to there. Nothing may be appended meanwhile. */
    public long transactionsChecksumBefore(LogPosition position) {
        SegmentList all = segments;
        int index = all.floor(position.segmentBaseOffset());
        if (index < 0) {
            return TransactionIndex.UNKNOWN_CHECKSUM;
        }
        TransactionIndex transactions = all.get(index).transactions();
        try {
            return position.offset() == end.offset()
                    ? transactions.checksum()
                    : transactions.checksumBefore(position.offset());
        } catch (IOException e) {
            LOG.warn("Cannot read a transaction index of {}: {}", path, e.toString());
            return transactions.checksum(); // at worst, the next start rebuilds an intact index
        }
    }

    public boolean hasFlushCallback() {
        return onFlush != null;
    }

    /** Sets a callback that runs on the flusher thread after each flush. */
    public void onFlush(Runnable callback) {
        onFlush = callback;
    }

    /**
     * The recovery point in the checkpoint on disk. Recovery changes the log only at or behind it, and compaction only segments
     * that lie completely before it.
     */
    public LogPosition recoveryPoint() {
        return recoveryPoint;
    }

    public void recoveryPoint(LogPosition position) {
        recoveryPoint = position;
    }

    /** Whether the log's directory was created and may not survive a crash yet. */
    public boolean hasNewDirectory() {
        return newDirectory;
    }

    public void createdDirectory() {
        newDirectory = true;
    }

    public void directoryIsDurable() {
        newDirectory = false;
    }

    /** The end that a flush which starts now makes durable. The listener was told of it before. */
    public LogPosition flushTarget() {
        return flushTarget;
    }

    /** The records that are probably in the page cache. */
    public CachedTail cachedTail() {
        return cachedTail;
    }

    public ReaderOffsets readers() {
        return readers;
    }

    /** Publishes the new end after a write. */
    public void grewTo(LogPosition newEnd) {
        cachedTail.grew(newEnd, newEnd.position() - end.position());
        end = newEnd;
        changed();
        inform(observer -> observer.appended(newEnd));
        flushTarget = newEnd;
        if (config.durability() == LogConfig.Durability.MEMORY) {
            advanceDurable(newEnd);
        }
    }

    /** Publishes the same end in a new segment. */
    public void rolledTo(LogPosition newEnd) {
        end = newEnd;
        changed();
        flushTarget = newEnd;
    }

    /** Lets the log enter a queue now, and whenever it changes after {@link #takeChanges}. So checkpoints need not look at idle logs. */
    public void reportChangesTo(Queue<LogState> queue) {
        changedLogs = queue;
        changed();
    }

    public void changed() {
        Queue<LogState> queue = changedLogs;
        if (queue != null && !hasChanged.get() && hasChanged.compareAndSet(false, true)) {
            queue.add(this);
        }
    }

    /** Called after the log has left the queue, and before its state is read. */
    public void takeChanges() {
        hasChanged.set(false);
    }

    public synchronized void advanceDurable(LogPosition position) {
        if (position.offset() > durable.offset()) {
            durable = position;
            inform(observer -> observer.durable(position));
        }
    }

    public synchronized void listen(LogListener newListener) {
        listener = newListener;
        newListener.appended(end);
        newListener.durable(durable);
    }

    /**
     * The offset before which retention may delete. As in Kafka, that is the high watermark. Without a listener nothing advances it, and the
     * stored one may be old.
     */
    public synchronized long retentionLimit() {
        return listener == null ? durable.offset() : Math.min(durable.offset(), committed());
    }

    /** Sets a listener that was told of a larger end than the log has now. */
    public synchronized void listenAfterTruncation(LogListener newListener) {
        listener = newListener;
        inform(observer -> observer.truncated(end));
    }

    @Nullable
    public Refusal refusal() {
        return refusal.get();
    }

    /** Rejects all later appends. The first reason counts. */
    public void refuse(Errors error, String message) {
        refusal.compareAndSet(null, new Refusal(error, message));
    }

    public void fail(Throwable cause) {
        inform(observer -> observer.failed(cause));
    }

    /** Calls the listener. Its exceptions must not stop the writer. */
    private synchronized void inform(Consumer<LogListener> event) {
        if (listener == null) {
            return;
        }
        try {
            event.accept(listener);
        } catch (RuntimeException e) {
            LOG.error("The listener of the log of {} has failed", partition, e);
        }
    }
}
