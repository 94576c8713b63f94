package io.millrace.remote.read;

import io.millrace.remote.RemoteSettings;
import io.millrace.remote.read.CachedBlock.Demand;
import io.millrace.system.LeakyBucket;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads blocks into the cache, within the limits for threads, disk space and rate (KIP-956), and lends them to readers. No thread waits
 * for any of these limits. Safe for any thread. Does no I/O under its lock, which also guards the cache and its blocks.
 */
final class Downloads {
    private static final Logger LOG = LoggerFactory.getLogger(Downloads.class);

    private static final int READ_AHEAD_QUEUE_MAX = 1024;
    private static final long RETRY_MS = 100;
    private static final long TRIM_INTERVAL_MS = 60_000;

    /** After this time a file may have left the page cache. It is read again first, so that no event loop waits for the disk. */
    private static final long VERIFIED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ReadEnvironment environment;
    private final CacheFiles files;
    private final StoreRequests requests;
    private final BlockCache cache;
    private final CacheFlushes flushes;
    private final SequencedSet<CachedBlock> needed = new LinkedHashSet<>();
    private final SequencedSet<CachedBlock> ahead = new LinkedHashSet<>();
    private final LeakyBucket quota = new LeakyBucket();
    private int running;
    private boolean retryScheduled;
    private boolean trimScheduled;

    /** A block that is not evicted before {@link #release}, unless that takes very long. */
    record Lease(CachedBlock block, BlockFile file) {}

    Downloads(ReadEnvironment environment, CacheFiles files, StoreRequests requests, long heapBytes) {
        this.environment = environment;
        this.files = files;
        this.requests = requests;
        this.cache = new BlockCache(heapBytes, files::discard);
        this.flushes = new CacheFlushes(environment.threads().transfers());
    }

    synchronized long cachedBytes() {
        return cache.bytes();
    }

    long cacheBytesMax() {
        return Math.min(environment.settings().get().cacheBytes(), files.roomBytes());
    }

    synchronized @Nullable CachedBlock find(RemoteLogId log, long offset) {
        return cache.find(log, offset);
    }

    /** Returns null unless the block with an offset can be read without waiting. */
    synchronized @Nullable Lease lease(RemoteLogId log, long offset) {
        CachedBlock block = cache.find(log, offset);
        if (block == null || block.file == null || isCold(block)) {
            return null;
        }
        block.readers++;
        return new Lease(block, block.file);
    }

    private boolean isCold(CachedBlock block) {
        return environment.nowNanos() - block.verifiedNanos > VERIFIED_NANOS;
    }

    /** @param isFinished whether the reader will not come back for more of the block */
    synchronized void used(Lease lease, boolean isFinished) {
        cache.used(lease.block(), isFinished, environment.nowNanos());
    }

    synchronized void release(Lease lease) {
        lease.block().readers--;
        dispatch();
    }

    /** Evicts a block whose file cannot be read, so that it is downloaded again. */
    synchronized void discard(CachedBlock block, String reason) {
        if (block.file != null) {
            LOG.warn("Removing {} from the cache: {}", block.file.file().path(), reason);
            cache.remove(block);
        }
    }

    /** Has a block checked before its next use, because a slice of it could not be sent. */
    synchronized void suspect(CachedBlock block) {
        block.verifiedNanos = environment.nowNanos() - VERIFIED_NANOS - 1;
    }

    synchronized boolean isDownloaded(CachedBlock block) {
        return block.file != null;
    }

    /** Completes when a block that a reader has requested is readable, or has turned out to need another download. */
    synchronized CompletableFuture<Void> loaded(CachedBlock block) {
        return block.loaded;
    }

    /** Starts to make a block readable, unless that is done or under way. */
    synchronized CachedBlock request(BlockLocation location, Demand demand) {
        CachedBlock block = cache.find(location.log(), location.baseOffset());
        if (block == null) {
            block = new CachedBlock(location, demand);
            if (demand != Demand.READ_AHEAD || ahead.size() < READ_AHEAD_QUEUE_MAX) {
                cache.add(block);
                (demand == Demand.READ_AHEAD ? ahead : needed).add(block);
            }
        } else if (block.file != null) {
            cache.used(block, false, environment.nowNanos());
            verifyIfCold(block, block.file);
        } else if (demand.compareTo(block.demand) > 0) {
            block.demand = demand;
            if (ahead.remove(block)) {
                needed.add(block);
            }
        }
        dispatch();
        return block;
    }

    private void verifyIfCold(CachedBlock block, BlockFile file) {
        if (isCold(block) && block.loaded.isDone()) {
            CompletableFuture<Void> verified = new CompletableFuture<>();
            block.loaded = verified;
            environment.threads().transfers().execute(() -> {
                verified(block, files.isIntact(file));
                verified.complete(null);
            });
        }
    }

    private synchronized void verified(CachedBlock block, boolean isIntact) {
        block.verifiedNanos = environment.nowNanos();
        if (!isIntact) {
            discard(block, "it is missing, or does not match its checksum");
        }
    }

    /** Starts as many downloads as the limits allow. */
    private void dispatch() {
        RemoteSettings settings = environment.settings().get();
        double rate = (double) settings.fetchBytesPerSecond();
        while (running < settings.readerThreads() && !(needed.isEmpty() && ahead.isEmpty())) {
            long nowNanos = environment.nowNanos();
            long waitMs = Math.ceilDiv(quota.add(0, rate, 0, nowNanos), 1_000_000);
            CachedBlock block = waitMs > 0 ? firstSearched() : (needed.isEmpty() ? ahead : needed).getFirst();
            if (block == null) {
                retryAfter(Math.min(waitMs, RETRY_MS));
                return;
            } else if (cache.reserve(block, cacheBytesMax(), nowNanos)) {
                quota.add(block.location.size(), rate, 0, nowNanos);
                start(block);
            } else if (ahead.remove(block)) {
                cache.remove(block);
            } else {
                retryAfter(RETRY_MS);
                return;
            }
        }
    }

    private @Nullable CachedBlock firstSearched() {
        return needed.stream()
                .filter(block -> block.demand == Demand.SEARCH)
                .findFirst()
                .orElse(null);
    }

    private void retryAfter(long delayMs) {
        if (!retryScheduled) {
            retryScheduled = true;
            environment.threads().timer().schedule(delayMs, this::retry);
        }
    }

    private synchronized void retry() {
        retryScheduled = false;
        dispatch();
    }

    private void start(CachedBlock block) {
        needed.remove(block);
        ahead.remove(block);
        running++;
        CompletableFuture<Void> loaded = block.loaded;
        environment.threads().transfers().execute(() -> download(block, loaded));
        scheduleTrim();
    }

    private void download(CachedBlock block, CompletableFuture<Void> loaded) {
        BlockFile file = null;
        Exception failure = null;
        try {
            file = requests.run(() -> files.download(environment.store(), block.location));
            requests.downloaded(block.location.size());
        } catch (IOException | RuntimeException e) {
            failure = e;
        } finally {
            ended(block, file);
            var _ = failure == null ? loaded.complete(null) : loaded.completeExceptionally(failure);
        }
    }

    private synchronized void ended(CachedBlock block, @Nullable BlockFile file) {
        running--;
        if (file == null) {
            cache.remove(block);
        } else {
            block.file = file;
            block.verifiedNanos = environment.nowNanos();
            cache.used(block, false, block.verifiedNanos);
            flushes.add(file);
        }
        dispatch();
    }

    private void scheduleTrim() {
        if (!trimScheduled && cache.bytes() > 0) {
            trimScheduled = true;
            environment
                    .threads()
                    .timer()
                    .schedule(
                            TRIM_INTERVAL_MS,
                            () -> environment.threads().transfers().execute(this::trim));
        }
    }

    private void trim() {
        files.measureRoom();
        synchronized (this) {
            cache.trim(cacheBytesMax(), environment.nowNanos());
            trimScheduled = false;
            scheduleTrim();
        }
        files.deleteUnused();
    }
}
