package io.millrace.find.scan;

import io.millrace.find.filter.BlockIndexer;
import io.millrace.find.filter.FilterCache;
import io.millrace.find.filter.FilteredBlock;
import io.millrace.find.filter.WantedTerms;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.PartitionLog;
import java.util.function.Consumer;

/** Skips the blocks whose filters exclude a match, and builds the filters of the offsets that have none. */
final class FilteredPlan implements ReadPlan {
    private final FilterCache cache;
    private final FilterCache.Version version;
    private final PartitionLog log;
    private final WantedTerms wanted;
    private final BlockIndexer indexer;
    private final Consumer<ScanCall.ByteCounts> counts;
    private boolean isBuilding;

    /** Takes the version of the log before anything is read, so that a change during the read makes its filter outdated. */
    FilteredPlan(
            FilterCache cache,
            Partition partition,
            PartitionLog log,
            WantedTerms wanted,
            BlockIndexer indexer,
            Consumer<ScanCall.ByteCounts> counts) {
        this.cache = cache;
        this.version = new FilterCache.Version(partition.id(), partition.leaderEpoch(), log.history());
        this.log = log;
        this.wanted = wanted;
        this.indexer = indexer;
        this.counts = counts;
    }

    @Override
    public Stretch from(long offset, long end) {
        indexer.start();
        for (long next = offset; next < end; ) {
            FilteredBlock block = cache.firstFrom(version, next).orElse(null);
            boolean isAhead = block != null && block.startOffset() > next;
            isBuilding = block == null || isAhead || !wanted.canUse(block);
            if (block == null) {
                return new Stretch(next, end, false, indexer);
            }
            if (!isBuilding) {
                boolean mayMatch = wanted.mayBeIn(block);
                counts.accept(new ScanCall.ByteCounts(0, mayMatch ? 0 : block.logBytes(), block.heapBytes()));
                if (!mayMatch) {
                    next = block.endOffset();
                    continue;
                }
            }
            return new Stretch(next, Math.min(end, isAhead ? block.startOffset() : block.endOffset()), false, indexer);
        }
        return new Stretch(end, end, false, null);
    }

    @Override
    public void finished(long startOffset, long endOffset, int logBytes) {
        if (isBuilding) {
            indexer.finish(startOffset, endOffset, logBytes).ifPresent(block -> {
                cache.put(version, block, log.logStartOffset());
                counts.accept(new ScanCall.ByteCounts(0, 0, block.heapBytes()));
            });
        }
    }
}
