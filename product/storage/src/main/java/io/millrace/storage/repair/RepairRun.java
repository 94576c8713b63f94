package io.millrace.storage.repair;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.LogChecks;
import io.millrace.storage.LogCopy;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.LogRepairs.Loss;
import io.millrace.storage.LogRepairs.Outcome;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.log.Volume;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.recovery.SegmentSwap;
import io.millrace.storage.segment.Segment;
import io.millrace.system.IoRunnable;
import io.millrace.system.IoSupplier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to repair a log from one source, or to give up its damage:
 *
 * <ol>
 *   <li>It asks the source for the damaged ranges, and ends if it has none of them.
 *   <li>It checks the damaged segments completely.
 *   <li>It starts a new segment if the active one is damaged, and moves the recovery point behind the damage. From then on neither recovery
 *       nor the journal writes to these segments.
 *   <li>It writes new segments, and replaces the old ones with a {@link SegmentSwap}.
 * </ol>
 *
 * Appends and reads continue all the time. If the log is truncated, moved or deleted meanwhile, the replacement is refused. Compaction must not
 * run. Used once; the steps run one after the other on threads of the store.
 */
final class RepairRun {
    private final SegmentedLog log;
    private final LogState state;
    private final Volume volume;
    private final LogChecks checks;

    RepairRun(SegmentedLog log, LogChecks checks) {
        this.log = log;
        this.state = log.state();
        this.volume = log.volume();
        this.checks = checks;
    }

    /** What a source has of one damaged range. */
    private static final class Offer {
        private final LogDamage range;
        private final long compactedTo;
        private long bytes;
        private long records;
        private boolean isWhole = true;
        private boolean isCompacted;
        private long committed;

        /** @param compactedTo of the damaged log */
        Offer(LogDamage range, boolean isCompacted, long compactedTo) {
            this.compactedTo = compactedTo;
            this.range = range;
            this.isCompacted = isCompacted;
        }

        void add(LogCopy part) {
            bytes += part.batches().remaining();
            isWhole &= part.intact();
            isCompacted |= part.origin().compacted();
            committed = part.origin().committed();
            if (isCompacted) {
                CopyParts.checkedBatches(part.batches())
                        .forEach(batch -> records += RecordBatchFormat.recordCount(batch, 0));
            }
        }

        boolean isUseful() {
            return isWhole || bytes > 0;
        }

        /** Compaction only removes. So a copy with the size of the damaged bytes has the same records. */
        boolean fitsAlone() {
            return isUseful()
                    && (!isCompacted
                            || isUncompacted()
                            || (isWhole && bytes == range.endPosition() - range.position()));
        }

        /** Whether compaction has reached the range in neither log. The size of missing records is unknown. */
        private boolean isUncompacted() {
            return isWhole
                    && compactedTo <= range.firstOffset()
                    && records == range.lastOffset() - range.firstOffset() + 1;
        }
    }

    static boolean isCompacted(SegmentedLog log) {
        return log.config().cleanup().compacts()
                || log.volume().cleanedOffsets().changedTo(log.partition()) > 0;
    }

    private List<LogDamage> damage() {
        return state.segments().damageFrom(state.localStartOffset());
    }

    CompletableFuture<Outcome> repair(LogRepairs.Source source, boolean mayMerge) {
        CopyParts parts = new CopyParts(log, source);
        return offers(parts).thenCompose(first -> {
            boolean merges = mayMerge && first.stream().anyMatch(this::canMerge);
            List<LogDamage> fitting = fitting(first);
            if (!merges && fitting.isEmpty()) {
                return CompletableFuture.completedFuture(
                        new Outcome(List.of(), first.stream().anyMatch(Offer::isUseful)));
            }
            CompletableFuture<?> checked =
                    merges ? checks.check(log.partition(), 0, Long.MAX_VALUE) : checkSegmentsOf(fitting);
            return checked.thenCompose(_ -> offers(parts)).thenCompose(offers -> replace(parts, offers, merges));
        });
    }

    /** A source that has not caught up with the compaction of this log may lack a tombstone that this log has removed. */
    private boolean canMerge(Offer offer) {
        return offer.isUseful()
                && !offer.fitsAlone()
                && offer.committed >= volume.cleanedOffsets().changedTo(log.partition());
    }

    private static List<LogDamage> fitting(List<Offer> offers) {
        return offers.stream()
                .filter(Offer::fitsAlone)
                .map(offer -> offer.range)
                .toList();
    }

    private CompletableFuture<List<Offer>> offers(CopyParts parts) {
        List<Offer> offers = damage().stream()
                .map(range -> new Offer(
                        range, isCompacted(log), volume.cleanedOffsets().changedTo(log.partition())))
                .toList();
        return inOrder(offers, offer -> read(parts, offer.range, (_, part) -> offer.add(part)))
                .thenApply(_ -> offers);
    }

    private CompletableFuture<Void> read(CopyParts parts, LogDamage range, CopyParts.Receiver receiver) {
        return parts.read(Math.max(range.firstOffset(), state.localStartOffset()), range.lastOffset() + 1, receiver);
    }

    private CompletableFuture<Void> checkSegmentsOf(List<LogDamage> ranges) {
        SegmentList segments = state.segments();
        return inOrder(
                segmentsOf(ranges),
                base -> checks.check(
                        log.partition(),
                        base,
                        segments.endOf(segments.floor(base), log.end().offset()) - 1));
    }

    private static List<Long> segmentsOf(List<LogDamage> ranges) {
        return ranges.stream().map(LogDamage::segmentBaseOffset).distinct().toList();
    }

    private CompletableFuture<Outcome> replace(CopyParts parts, List<Offer> offers, boolean merges) {
        List<LogDamage> before = offers.stream().map(offer -> offer.range).toList();
        List<LogDamage> fitting = fitting(offers);
        CompletableFuture<Void> replaced = merges && !before.isEmpty()
                ? settle(before)
                        .thenComposeAsync(_ -> merge(parts, before, offers.getFirst().committed), volume.helpers())
                : settle(fitting)
                        .thenCompose(_ -> inOrder(
                                segmentsOf(fitting),
                                base -> rewrite(
                                        base,
                                        null,
                                        rewrite -> inOrder(
                                                fitting.stream()
                                                        .filter(range -> range.segmentBaseOffset() == base)
                                                        .toList(),
                                                range -> read(parts, range, rewrite::accept)))));
        return replaced.thenApply(_ -> new Outcome(
                noLongerDamaged(before),
                !merges && offers.stream().anyMatch(offer -> offer.isUseful() && !offer.fitsAlone())));
    }

    private CompletableFuture<Void> merge(CopyParts parts, List<LogDamage> ranges, long sourceCommitted) {
        List<Long> bases = state.segments().all().stream()
                .map(Segment::baseOffset)
                .filter(base -> base <= state.recoveryPoint().segmentBaseOffset())
                .toList();
        if (!damage().equals(ranges)) {
            throw changedMeanwhile();
        }
        run(log, () -> volume.cleanedOffsets().merging(state, Math.min(bases.getLast(), sourceCommitted)));
        MergeRule rule =
                new MergeRule(ranges.getFirst().firstOffset(), ranges.getLast().lastOffset());
        return inOrder(
                rule.order(bases),
                index -> rewrite(
                        bases.get(index),
                        rule,
                        rewrite -> parts.read(
                                Math.max(bases.get(index), state.localStartOffset()),
                                bases.get(index + 1),
                                rewrite::accept)));
    }

    CompletableFuture<Loss> giveUp(long firstOffset, long lastOffset, boolean mayAbort) {
        Supplier<List<LogDamage>> chosen = () -> damage().stream()
                .filter(range -> range.firstOffset() >= firstOffset && range.lastOffset() <= lastOffset)
                .toList();
        return checkSegmentsOf(chosen.get()).thenCompose(_ -> {
            List<LogDamage> ranges = chosen.get();
            List<LogRepairs.Offsets> aborted = new ArrayList<>();
            return ranges.isEmpty()
                    ? CompletableFuture.completedFuture(Loss.NONE)
                    : settle(ranges)
                            .thenCompose(_ -> inOrder(ranges, range -> giveUp(range, mayAbort, aborted)))
                            .thenApply(_ -> new Loss(noLongerDamaged(ranges), aborted));
        });
    }

    private CompletableFuture<Void> giveUp(LogDamage range, boolean mayAbort, List<LogRepairs.Offsets> aborted) {
        return log.withWriter(writer -> writer.producers().active())
                .thenCompose(producers -> rewrite(range.segmentBaseOffset(), null, rewrite -> {
                    run(log, () -> {
                        GapBatches gap = GapTransactions.gapFor(log, range, producers);
                        if (!mayAbort) {
                            gap.refuseAbortsWithoutProof();
                        }
                        aborted.addAll(gap.abortedWithoutProof());
                        var origin = new LogCopy.Origin(0, 0, false);
                        rewrite.accept(
                                range.firstOffset(),
                                new LogCopy(range.lastOffset() + 1, true, gap.batches(), List.of(), -1, -1, origin));
                    });
                    return CompletableFuture.completedFuture(null);
                }));
    }

    private List<LogRepairs.Offsets> noLongerDamaged(List<LogDamage> before) {
        List<LogRepairs.Offsets> replaced = new ArrayList<>();
        List<LogDamage> remaining = damage();
        for (LogDamage range : before) {
            long next = range.firstOffset();
            for (LogDamage left : remaining) {
                if (left.lastOffset() >= next && left.firstOffset() <= range.lastOffset()) {
                    if (left.firstOffset() > next) {
                        replaced.add(new LogRepairs.Offsets(next, left.firstOffset() - 1));
                    }
                    next = left.lastOffset() + 1;
                }
            }
            if (next <= range.lastOffset()) {
                replaced.add(new LogRepairs.Offsets(next, range.lastOffset()));
            }
        }
        return replaced;
    }

    private CompletableFuture<Void> settle(List<LogDamage> ranges) {
        return ranges.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : log.checkpointBehind(ranges.getLast().segmentBaseOffset());
    }

    /** Writes the new version of a segment, and lets it replace the old one. */
    private CompletableFuture<Void> rewrite(
            long baseOffset, @Nullable MergeRule rule, Function<SegmentRewrite, CompletableFuture<Void>> feed) {
        SegmentList segments = state.segments();
        int index = segments.floor(baseOffset);
        if (index < 0
                || index + 1 == segments.size()
                || segments.get(index).baseOffset() != baseOffset
                || baseOffset >= state.recoveryPoint().segmentBaseOffset()) {
            return CompletableFuture.failedFuture(changedMeanwhile());
        }
        Segment original = segments.get(index);
        return CompletableFuture.supplyAsync(
                        () -> call(
                                log,
                                () -> begin(original, segments.get(index + 1).baseOffset(), rule)),
                        volume.helpers())
                .thenComposeAsync(
                        rewrite -> CompletableFuture.completedFuture(rewrite)
                                .thenCompose(feed)
                                .handleAsync(
                                        (_, failure) -> call(log, () -> prepare(original, rewrite, failure)),
                                        volume.helpers())
                                .thenCompose(repaired -> repaired.map(segment -> swap(original, segment, rewrite))
                                        .orElseGet(() -> CompletableFuture.completedFuture(null))),
                        volume.helpers());
    }

    private SegmentRewrite begin(Segment original, long endOffset, @Nullable MergeRule rule) throws IOException {
        if (volume.disk().usableBytes(volume.path()) - original.sizeInBytes() < volume.reserveBytes()) {
            throw new KafkaStorageException(
                    "the repair needs " + original.sizeInBytes() + " free bytes in " + volume.path());
        }
        return new SegmentRewrite(log, original, endOffset, rule);
    }

    /** Returns nothing if the segment stays. Leaves no files then, nor after a failure. */
    private Optional<Segment> prepare(Segment original, SegmentRewrite rewrite, @Nullable Throwable failure)
            throws IOException {
        boolean isPrepared = false;
        try {
            if (failure != null) {
                throw failure instanceof CompletionException wrapped ? wrapped : new CompletionException(failure);
            }
            Segment repaired = rewrite.finish();
            if (repaired != null) {
                SegmentSwap.prepare(volume.disk(), List.of(original), repaired);
                isPrepared = true;
            }
            return Optional.ofNullable(repaired);
        } finally {
            if (!isPrepared) {
                rewrite.discard();
            }
        }
    }

    private CompletableFuture<Void> swap(Segment original, Segment repaired, SegmentRewrite rewrite) {
        return log.runWithWriter(writer -> {
                    rewrite.lateEpochs()
                            .forEach((epoch, offset) ->
                                    state.epochs(state.epochs().startingEarlier(epoch, offset)));
                    writer.finishCheckpoint();
                })
                .thenCompose(_ -> log.replace(List.of(original), repaired))
                .whenComplete((_, _) -> state.changeHistory())
                .thenAcceptAsync(
                        isReplaced -> {
                            if (!isReplaced) {
                                run(log, rewrite::discard);
                                throw changedMeanwhile();
                            }
                        },
                        volume.helpers());
    }

    private ReplicaNotAvailableException changedMeanwhile() {
        return new ReplicaNotAvailableException(
                "the log of " + log.partition().topicPartition() + " has changed during its repair");
    }

    private static <T> CompletableFuture<Void> inOrder(List<T> items, Function<T, CompletableFuture<?>> step) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (T item : items) {
            done = done.thenCompose(_ -> step.apply(item).thenRun(() -> {}));
        }
        return done;
    }

    private static <T> T call(SegmentedLog log, IoSupplier<T> work) {
        try {
            return work.get();
        } catch (IOException e) {
            if (log.state().refusal() == null) {
                log.volume().failedToRead(e);
            }
            throw new KafkaStorageException(
                    "cannot repair the log of " + log.partition().topicPartition() + ": " + e, e);
        }
    }

    static void run(SegmentedLog log, IoRunnable action) {
        var _ = call(log, () -> {
            action.run();
            return log;
        });
    }
}
