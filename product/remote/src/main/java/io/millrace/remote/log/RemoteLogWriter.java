package io.millrace.remote.log;

import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.store.ObjectStore;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes the objects of one attempt to extend a remote log. They count only when the resulting pointer is committed. Several threads
 * may write segments at once.
 *
 * <p>When a manifest ends with {@link #PAGE_ENTRIES} entries of one level, they move to a page, which is never written again. So an
 * append writes the manifest, with fewer than that many entries of each level, and now and then a page.
 */
public final class RemoteLogWriter {
    static final int PAGE_ENTRIES = 64;

    private final ObjectStore store;
    private final ObjectNames names;

    /** The objects that may exist, and that no returned pointer refers to. */
    private final Set<String> unused = new ConcurrentSkipListSet<>();

    public RemoteLogWriter(ObjectStore store, ObjectNames names) {
        this.store = store;
        this.names = names;
    }

    /**
     * Whole batches of a log, at least one, and the state that belongs to them.
     *
     * @see SegmentIndex
     */
    public record NewSegment(
            long baseOffset,
            long endOffset,
            long sizeInBytes,
            ObjectStore.Content batches,
            List<AbortedRecords> abortedTransactions,
            LogSnapshot snapshot) {}

    /**
     * Uploads the batches of a segment, and then its index.
     *
     * @throws InvalidBatchException if a batch is damaged. The object is then not completed
     */
    public RemoteSegment write(NewSegment segment, long nowMs) throws IOException {
        String stem = names.stem(segment.endOffset());
        unused.add(stem + ObjectNames.DATA);
        AtomicReference<@Nullable CheckedBatches> latest = new AtomicReference<>();
        try {
            store.put(stem + ObjectNames.DATA, segment.sizeInBytes(), () -> {
                CheckedBatches batches = new CheckedBatches(segment);
                latest.set(batches);
                return batches;
            });
        } catch (IOException e) {
            // A store may wrap the failure of the stream.
            CheckedBatches failed = latest.get();
            if (failed != null) {
                failed.throwIfInvalid();
            }
            throw e;
        }
        CheckedBatches batches = latest.get();
        if (batches == null || !batches.isComplete()) {
            throw new IOException(store.url() + " has accepted " + stem + " without reading all of it");
        }
        unused.add(stem + ObjectNames.INDEX);
        List<SegmentIndex.Block> blocks = batches.blocks();
        new SegmentIndex(blocks, segment.abortedTransactions(), segment.snapshot())
                .write(store, stem + ObjectNames.INDEX);
        long maxTimestampMs = blocks.stream()
                .mapToLong(SegmentIndex.Block::maxTimestampMs)
                .max()
                .orElse(-1);
        return new RemoteSegment(
                stem,
                segment.baseOffset(),
                segment.endOffset(),
                segment.sizeInBytes(),
                maxTimestampMs,
                maxTimestampMs < 0 ? nowMs : maxTimestampMs,
                segment.snapshot().lastLeaderEpoch());
    }

    /**
     * Writes a manifest that has further segments, and returns the pointer to it. Call it once.
     *
     * @param segments at least one, each starting at the end of the one before. An empty log then starts with the first
     */
    public RemoteLog append(RemoteLog log, List<RemoteSegment> segments, ManifestPages pages) throws IOException {
        List<ManifestEntry> entries = new ArrayList<>(new RemoteLogReader(log, pages).manifestFrom(log.startOffset()));
        List<String> used = new ArrayList<>();
        long firstOffset = segments.getFirst().baseOffset();
        long endOffset = log.isEmpty() ? firstOffset : log.endOffset();
        long sizeInBytes = log.sizeInBytes();
        long maxTimestampMs = log.maxTimestampMs();
        for (RemoteSegment segment : segments) {
            if (segment.baseOffset() != endOffset || segment.endOffset() <= endOffset) {
                throw new IllegalArgumentException(segment + " does not continue a log that ends at " + endOffset);
            }
            endOffset = segment.endOffset();
            sizeInBytes += segment.sizeInBytes();
            maxTimestampMs = Math.max(maxTimestampMs, segment.maxTimestampMs());
            entries.add(segment);
            used.addAll(List.of(segment.dataKey(), segment.indexKey()));
            writeFullPages(entries, used);
        }
        String manifest = names.manifest(endOffset);
        writePage(manifest, entries, used);
        used.forEach(unused::remove);
        return new RemoteLog(
                manifest,
                Math.max(log.startOffset(), log.isEmpty() ? firstOffset : 0),
                endOffset,
                segments.getLast().lastLeaderEpoch(),
                sizeInBytes,
                log.inheritedBytes(),
                log.segmentCount() + segments.size(),
                maxTimestampMs,
                log.isEmpty() ? RemoteLogReader.summary(segments.getFirst()) : log.oldest());
    }

    /**
     * Copies an inherited manifest into this writer's folder, and returns the pointer to the copy. Returns any other log as it is. Pages need no
     * copy: they stay as long as their segments. Call it instead of {@link #append}.
     */
    public RemoteLog withOwnManifest(RemoteLog log, ManifestPages pages) throws IOException {
        if (!log.hasInheritedManifest(names.folder())) {
            return log;
        }
        String manifest = names.manifest(log.endOffset());
        List<String> used = new ArrayList<>();
        writePage(manifest, pages.read(log.manifest()).entries(), used);
        used.forEach(unused::remove);
        return log.withManifest(manifest);
    }

    /** Returns the keys of the objects that may exist, except those that the result of {@link #append} refers to. */
    public List<String> unusedKeys() {
        return List.copyOf(unused);
    }

    private void writePage(String key, List<ManifestEntry> entries, List<String> written) throws IOException {
        unused.add(key);
        written.add(key);
        new ManifestPage(entries).write(store, key);
    }

    /** The levels of the entries never rise, so the first and the last of a range say whether all have the same. */
    private void writeFullPages(List<ManifestEntry> entries, List<String> written) throws IOException {
        while (entries.size() >= PAGE_ENTRIES) {
            List<ManifestEntry> last = entries.subList(entries.size() - PAGE_ENTRIES, entries.size());
            int level = last.getLast().level();
            if (last.getFirst().level() != level) {
                return;
            }
            PageReference page = PageReference.to(names.page(last.getLast().endOffset(), level + 1), last);
            writePage(page.key(), last, written);
            last.clear();
            entries.add(page);
        }
    }
}
