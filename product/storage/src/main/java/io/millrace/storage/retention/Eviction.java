package io.millrace.storage.retention;

import io.millrace.storage.LogConfig;
import io.millrace.storage.Tiering.EvictionGuard;
import io.millrace.storage.Tiering.RemoteRange;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.retention.RetentionRules.SegmentAge;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the local retention of a tiered log, and lets its log start follow that of the remote range. */
final class Eviction {
    private static final Logger LOG = LoggerFactory.getLogger(Eviction.class);

    private Eviction() {}

    /**
     * Returns the offset before which the local records are committed and in the object store. After an unclean election the
     * store may have other records at the same offsets, and the log keeps its own until they are truncated.
     */
    static long limit(LogState log, RemoteRange remote) {
        boolean differs = log.end().offset() >= remote.endOffset()
                && log.epochs()
                        .epochAt(remote.endOffset() - 1)
                        .filter(remote::differsFrom)
                        .isPresent();
        return differs
                ? 0
                : Math.min(
                        remote.endOffset(),
                        Math.min(log.committed(), log.durable().offset()));
    }

    /**
     * @param ages those of the segments
     * @param mayRoll whether an active segment that is past the local retention is sealed, so that it can be uploaded
     */
    static CompletableFuture<?> apply(
            SegmentedLog log,
            LogConfig config,
            SegmentList segments,
            List<SegmentAge> ages,
            boolean mayRoll,
            EvictionGuard guard) {
        LogState state = log.state();
        RemoteRange remote = config.tiering().remote();
        long nowMs = log.volume().nowMs();
        long activeBase = segments.last().baseOffset();
        List<CompletableFuture<?>> changes = new ArrayList<>();
        if (remote.startOffset() > state.start().offset()
                && remote.startOffset() <= state.durable().offset()) {
            changes.add(log.advanceStart(remote.startOffset()));
        }
        long start = state.localStartOffset();
        // After a repair, the producers are loaded again from the batches that were damaged.
        long end = Math.min(Math.min(activeBase, limit(state, remote)), state.incompleteProducersFrom());
        long newStart = RetentionRules.newStart(ages, config, start, end, nowMs);
        if (newStart > start) {
            long confirmed = Math.min(newStart, guard.confirmedEnd(state.partition(), start, newStart));
            newStart = RetentionRules.newStart(ages, config, start, confirmed, nowMs);
        }
        if (newStart > start) {
            LOG.info(
                    "Evicting the records of {} before offset {}, which are in the object store",
                    state.partition(),
                    newStart);
        }
        // A segment that was active when its records were deleted is still there.
        if (newStart > start || segments.floor(start) > 0) {
            changes.add(log.evict(newStart));
        }
        SegmentAge active = ages.getLast();
        boolean isDue = RetentionRules.isTooOld(active.latestMs(), config, nowMs)
                || active.endOffset() <= start
                || (config.tiering().localRetentionBytes() == 0 && newStart >= activeBase);
        if (mayRoll && isDue && active.sizeInBytes() > 0) {
            changes.add(log.runWithWriter(writer -> writer.rollBehind(activeBase)));
        }
        return CompletableFuture.allOf(changes.toArray(CompletableFuture<?>[]::new));
    }
}
