package io.millrace.storage.damage;

import io.millrace.storage.LogConfig;
import io.millrace.storage.LogPosition;
import io.millrace.storage.append.LogWriter;
import io.millrace.storage.check.IndexChecks;
import io.millrace.storage.check.OpenTransactions;
import io.millrace.storage.check.SegmentBounds;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.log.Volume;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.recovery.ProducerLoader;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentDamage;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a range of one log in steps, records the damage that it finds, and rebuilds damaged indexes. A log that is not open is read as it is,
 * and only opened if it needs recovery or something seems wrong. The log may change between and during steps, so a result counts only if its
 * segment is still part of the log afterwards. Used by one thread at a time.
 */
final class LogScan {
    private static final Logger LOG = LoggerFactory.getLogger(LogScan.class);
    private static final int STEP_BYTES = 1 << 20;

    /** Opening the files of a segment counts like reading so much. */
    private static final int SEGMENT_COST_BYTES = 128 << 10;

    private final CheckContext context;
    private final TopicIdPartition partition;
    private final ScanReads reads;
    private final boolean mustOpen;
    private final @Nullable UnreadableBatches unreadable;
    private long nextOffset;
    private long toOffset;
    private @Nullable Target target;
    private @Nullable SegmentScan segment;
    private @Nullable OpenTransactions transactions;
    private CompletableFuture<?> awaited = CompletableFuture.completedFuture(null);
    private long repeatedOffset = -1;
    private boolean finished;
    private boolean foundNew;
    private boolean reloaded;
    private @Nullable String failure;
    private long bytes;
    private long bytesBeforeSegment;

    /** Bytes of a log that was not open, which are read again after it is. */
    private long repeatedBytes;

    private int rebuiltIndexes;

    /** The first offsets of the damaged ranges. A segment may be scanned twice. */
    private final Set<Long> damagedFrom = new HashSet<>();

    /** The log as the scan of a segment has found it. Without an open log, the state is from its files. */
    private record Target(
            Volume volume, LogState state, @Nullable SegmentedLog open) {}

    /** @param toOffset the last offset to check. Records that are appended during the scan are not checked */
    LogScan(
            CheckContext context,
            TopicIdPartition partition,
            long fromOffset,
            long toOffset,
            ScanReads reads,
            boolean mustOpen,
            @Nullable UnreadableBatches unreadable) {
        this.unreadable = unreadable;
        this.context = context;
        this.partition = partition;
        this.nextOffset = fromOffset;
        this.toOffset = toOffset;
        this.reads = reads;
        this.mustOpen = mustOpen;
    }

    boolean isFinished() {
        return finished;
    }

    /** Whether the next step has to wait. The context is woken when it need not any more. */
    boolean isWaiting() {
        return !awaited.isDone();
    }

    /** Returns why the log could not be checked. */
    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /** The offset up to which the log is checked. */
    long nextOffset() {
        return segment == null ? nextOffset : Math.max(nextOffset, segment.nextOffset());
    }

    /** Whether the scan has changed the known damage. */
    boolean hasFoundNew() {
        return foundNew;
    }

    long bytes() {
        return bytes - repeatedBytes;
    }

    int damagedRanges() {
        return damagedFrom.size();
    }

    int rebuiltIndexes() {
        return rebuiltIndexes;
    }

    /** Takes a step, and returns its cost in bytes. */
    long step() {
        long before = bytes;
        boolean starts = segment == null;
        try {
            awaited.join();
            advance();
        } catch (IOException e) {
            failed(e);
        } catch (CompletionException e) {
            end(
                    isDeleted()
                            ? null
                            : String.valueOf(
                                    Objects.requireNonNullElse(e.getCause(), e).getMessage()));
        } catch (RuntimeException e) {
            LOG.error("The check of {} has failed", partition, e);
            end(e.toString());
        }
        context.checkedBytes().add(bytes - before);
        return bytes - before + (starts && (segment != null || bytes > before) ? SEGMENT_COST_BYTES : 0);
    }

    private void advance() throws IOException {
        if (segment == null) {
            bytesBeforeSegment = bytes;
            startSegment();
        }
        Target log = target;
        SegmentScan scan = segment;
        if (log == null || scan == null) {
            return;
        }
        bytes += scan.step(STEP_BYTES, toOffset, batch -> checkRecords(log.state(), batch));
        boolean seemsWrong = !scan.found().isEmpty()
                || scan.checkedIndexes()
                        .filter(indexes -> indexes.areLookupsDamaged() || indexes.areTransactionsDamaged())
                        .isPresent();
        SegmentedLog open = log.open();
        if (open == null && seemsWrong) {
            repeatedBytes += bytes - bytesBeforeSegment;
            closeSegment();
            open();
        } else if (open != null && !hasSegment(scan.segment())) {
            repeatOnce(scan.endOffset());
        } else if (open == null || record(open, scan)) {
            finishSegmentIfDone(scan);
        }
    }

    /** Returns the bytes that were decompressed for it. */
    private long checkRecords(LogState state, BatchCursor batch) throws IOException {
        if (unreadable == null || batch.lastOffset() < state.start().offset()) {
            return 0;
        }
        long before = unreadable.decompressedBytes();
        unreadable.check(partition.topicPartition(), batch);
        return unreadable.decompressedBytes() - before;
    }

    private void startSegment() throws IOException {
        Target log = findTarget();
        target = log;
        if (log == null) {
            return;
        }
        LogPosition end = log.state().end();
        SegmentList segments = log.state().segments();
        // A lost end can become a damaged range while the scan runs.
        toOffset =
                Math.min(toOffset, Math.max(end.offset(), log.state().lostEnd().offset()) - 1);
        nextOffset = Math.max(nextOffset, log.state().localStartOffset());
        if (segments.isEmpty() || nextOffset > toOffset || nextOffset >= end.offset()) {
            end(mustOpen ? null : reportLostEnd(log.state()));
            return;
        }
        int index = Math.max(0, segments.floor(nextOffset));
        Segment next = segments.get(index);
        if (next.baseOffset() < end.segmentBaseOffset() && index + 1 == segments.size()) {
            awaitTruncation();
            return;
        }
        SegmentBounds bounds = bounds(log, next, end, segments.endOf(index, end.offset()));
        LogPosition flushed = log.state().flushed();
        boolean isFinished = next.baseOffset() < flushed.segmentBaseOffset();
        // Linux would write unflushed pages before an uncached read, which can delay appends.
        ScanReads used = isFinished || flushed.offset() >= bounds.endOffset() || isMostlyFlushed(bounds, flushed)
                ? reads
                : ScanReads.CACHED;
        boolean isWhole = nextOffset <= Math.max(next.baseOffset(), log.state().localStartOffset())
                && toOffset >= bounds.endOffset() - 1;
        segment = new SegmentScan(
                file -> context.open(log.volume().disk(), file, used),
                next,
                bounds,
                isWhole ? next.baseOffset() : nextOffset,
                isFinished,
                isWhole ? transactions(log) : null);
    }

    private @Nullable String reportLostEnd(LogState state) {
        long lost = state.lostEnd().offset();
        if (lost < 0) {
            return null;
        }
        context.damaged().inform(partition);
        return "the disk has lost the offsets " + state.end().offset() + " to " + (lost - 1) + " at the end of the log";
    }

    private static boolean isMostlyFlushed(SegmentBounds bounds, LogPosition flushed) {
        return flushed.segmentBaseOffset() == bounds.baseOffset() && flushed.position() > bounds.size() / 2;
    }

    private SegmentBounds bounds(Target log, Segment of, LogPosition end, long endOffset) {
        LogState state = log.state();
        boolean mayHaveGaps = state.config().cleanup().compacts()
                || log.volume().cleanedOffsets().changedTo(partition) > of.baseOffset();
        return of.baseOffset() >= end.segmentBaseOffset()
                ? new SegmentBounds(of.baseOffset(), end.position(), end.offset(), mayHaveGaps, true, state.epochs())
                : new SegmentBounds(
                        of.baseOffset(), of.sizeInBytes(), endOffset, mayHaveGaps, mayHaveGaps, state.epochs());
    }

    private OpenTransactions transactions(Target log) {
        OpenTransactions open = transactions;
        if (open == null) {
            open = new OpenTransactions(log.volume().cleanedOffsets().changedTo(partition), toOffset + 1);
            transactions = open;
        }
        return open;
    }

    /** Returns null if the scan has ended or has to wait. */
    private @Nullable Target findTarget() throws IOException {
        RelocatableLog open = context.logs().get(partition);
        Optional<LogDirectory> directory = context.directories().directoryOf(partition);
        if (directory.isEmpty()) {
            end(null);
            return null;
        }
        if (!directory.get().isOnline()) {
            end(directory.get().volume().offline().getMessage());
            return null;
        }
        if (open != null) {
            SegmentedLog current = open.current();
            if (current.state().refusal() != null) {
                awaitTruncation();
                return null;
            }
            return new Target(current.volume(), current.state(), current);
        }
        if (target != null && target.open() == null && !context.logs().isUsed(partition)) {
            return target;
        }
        Optional<LogConfig> config = context.configOf(partition);
        Optional<LogState> closed =
                mustOpen || config.isEmpty() || context.logs().isUsed(partition)
                        ? Optional.empty()
                        : ClosedLogState.of(directory.get(), partition, config.get());
        if (closed.isEmpty()) {
            open();
        }
        return closed.map(state -> new Target(directory.get().volume(), state, null))
                .orElse(null);
    }

    /** Waits until the log's writer accepts requests again. */
    private void awaitTruncation() {
        RelocatableLog open = context.logs().get(partition);
        if (open == null || repeatedOffset == nextOffset) {
            end(isDeleted() ? null : "the log is being truncated or closed");
        } else {
            repeatedOffset = nextOffset;
            awaited = context.wakeAfter(open.producers());
        }
    }

    private void open() {
        transactions = null;
        Optional<CompletableFuture<RelocatableLog>> opening =
                context.configOf(partition).flatMap(config -> context.logs().openIfStored(partition, config));
        if (opening.isPresent()) {
            awaited = context.wakeAfter(opening.get());
        } else {
            end(null); // the partition was deleted or moved away
        }
    }

    private boolean isDeleted() {
        return !context.directories().has(partition);
    }

    private boolean hasSegment(Segment scanned) {
        RelocatableLog open = context.logs().get(partition);
        SegmentList segments = open == null
                ? SegmentList.of(List.of())
                : open.current().state().segments();
        int index = segments.floor(scanned.baseOffset());
        return index >= 0 && segments.get(index).equals(scanned);
    }

    /** Scans the replacement of a segment. If that is replaced too, compaction is at work, which checks what it reads. */
    private void repeatOnce(long endOffset) {
        closeSegment();
        transactions = null;
        if (repeatedOffset == nextOffset) {
            nextOffset = endOffset;
        } else {
            repeatedOffset = nextOffset;
        }
    }

    /** Records the damage so far. Returns false if the disk has failed. */
    private boolean record(SegmentedLog log, SegmentScan scan) throws IOException {
        Segment scanned = scan.segment();
        SegmentDamage before = scanned.damage();
        // A cached read cannot show that the disk is intact.
        SegmentDamage now = reads == ScanReads.UNCACHED ? scan.confirmed(before) : before.with(scan.found());
        scan.found().forEach(range -> damagedFrom.add(range.firstOffset()));
        if (now.equals(before)) {
            if (!now.isEmpty()) {
                context.damaged().refresh(partition); // recovery records damage without listing it
            }

            return true;
        }
        if (DiskFailure.isBroad(context, log, now)) {
            log.volume()
                    .fail(new IOException("the disk cannot read several files of "
                            + log.volume().path()));
            end(log.volume().offline().getMessage());
            return false;
        }
        scanned.damage(now);
        foundNew = true;
        context.damaged().refresh(partition);
        scanned.rebuildIndexesAroundDamage();
        return true;
    }

    private void finishSegmentIfDone(SegmentScan scan) throws IOException {
        if (!scan.isAtEnd() && !scan.isBeyond(toOffset)) {
            return;
        }
        Optional<IndexChecks> indexes = scan.checkedIndexes();
        SegmentedLog log = target == null ? null : target.open();
        if (indexes.isEmpty()) {
            transactions = null;
        } else if (log != null) {
            rebuildIndexes(log, scan.segment(), indexes.get());
        }
        nextOffset = Math.max(nextOffset + 1, scan.nextOffset());
        closeSegment();
    }

    private void rebuildIndexes(SegmentedLog log, Segment scanned, IndexChecks indexes) throws IOException {
        if (indexes.areLookupsDamaged()) {
            LOG.warn("Rebuilding the damaged indexes of {}", scanned.log().path());
            scanned.rebuildIndexes();
        }
        if (indexes.areTransactionsDamaged()) {
            LOG.warn(
                    "Rebuilding the damaged transaction index of {}",
                    scanned.log().path());
            awaited = context.wakeAfter(log.runWithWriter(writer -> finishIfActive(writer, scanned))
                    .thenRunAsync(
                            () -> rebuildTransactions(log, scanned),
                            log.volume().helpers()));
        }
        rebuiltIndexes += indexes.areLookupsDamaged() || indexes.areTransactionsDamaged() ? 1 : 0;
    }

    /** Only the index of a finished segment can be replaced. */
    private static void finishIfActive(LogWriter writer, Segment segment) throws IOException {
        if (!segment.isSealed()) {
            writer.finishActive();
        }
    }

    private static void rebuildTransactions(SegmentedLog log, Segment segment) {
        try {
            ProducerLoader.rebuildTransactionIndex(
                    log.volume(),
                    log.state().path(),
                    log.state().segments().all(),
                    log.state().start().offset(),
                    segment);
        } catch (IOException e) {
            throw new KafkaStorageException("cannot rebuild a transaction index: " + e, e);
        }
    }

    private void failed(IOException cause) {
        Target log = target;
        if (log == null || log.open() == null) {
            LOG.debug("Cannot check {} without opening it", partition, cause);
            closeSegment();
            open();
        } else if (cause instanceof NoSuchFileException && repeatedOffset != nextOffset) {
            repeatOnce(nextOffset);
        } else if (!(cause instanceof NoSuchFileException && reloadsWithoutFile())) {
            log.volume().failedToRead(cause);
            end(isDeleted() ? null : cause.toString());
        }
    }

    /** Opens the log again if a segment has vanished, which makes its records a damaged range. */
    private boolean reloadsWithoutFile() {
        RelocatableLog log = context.logs().get(partition);
        if (reloaded || log == null || log.current().vanishedSegment().isEmpty()) {
            return false;
        }
        closeSegment();
        reloaded = true;
        awaited = context.wakeAfter(log.reload());
        return true;
    }

    /** Ends the scan, and closes its files. */
    void end(@Nullable String reason) {
        closeSegment();
        finished = true;
        failure = reason;
    }

    private void closeSegment() {
        SegmentScan scan = segment;
        segment = null;
        if (scan == null) {
            return;
        }
        if (target != null && target.open() == null) {
            scan.segment().retire();
        }
        try {
            scan.close();
        } catch (IOException e) {
            LOG.warn("Cannot close the files of {} after a check", partition, e);
        }
    }
}
