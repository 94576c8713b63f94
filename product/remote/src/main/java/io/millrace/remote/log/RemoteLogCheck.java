package io.millrace.remote.log;

import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import io.millrace.system.IoSupplier;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Looks for all objects that a pointer needs, and names the offsets that cannot be read. Single use, by one thread. Blocks. */
public final class RemoteLogCheck {
    /** Further findings extend the last range. */
    private static final int RANGES_MAX = 100;

    private static final int BUFFER_BYTES = 128 << 10;

    /** The objects that a check downloads, besides the manifest and its pages. */
    public enum Depth {
        /** None. Finds missing and empty objects, and segments that are too short. */
        LISTING,
        INDEXES,
        /** Indexes and segments. */
        RECORDS
    }

    private final ObjectStore store;
    private final RemoteLog log;
    private final Depth depth;
    private final UnaryOperator<InputStream> downloads;
    private final SegmentListing listing;
    private final Set<String> folders = new HashSet<>();
    private final List<UnreadableRange> found = new ArrayList<>();
    private List<UnreadableRange> known = List.of();
    private @Nullable ObjectRewrites rewrites;
    private long fromOffset;
    private long toOffset;
    private int faults;
    private int repaired;

    /** @param downloads wraps the bytes of each segment, to count, throttle or stop them */
    public RemoteLogCheck(ObjectStore store, RemoteLog log, Depth depth, UnaryOperator<InputStream> downloads) {
        this.store = store;
        this.log = log;
        this.depth = depth;
        this.downloads = downloads;
        this.listing = new SegmentListing(store);
    }

    /**
     * Lets the check write bad objects again.
     *
     * @param earlier the result of the last check. Its segments count as intact only after a download
     */
    public RemoteLogCheck repairing(ObjectRewrites source, List<UnreadableRange> earlier) {
        rewrites = source;
        known = earlier;
        return this;
    }

    /**
     * Checks the segments with offsets of a range. Downloads only the blocks with such offsets.
     *
     * @throws IOException if the store fails, which says nothing about the objects
     */
    public List<UnreadableRange> run(long from, long to) throws IOException {
        fromOffset = Math.max(from, log.startOffset());
        toOffset = to;
        if (fromOffset < Math.min(toOffset, log.endOffset())) {
            visit(manifest());
        }
        return List.copyOf(found);
    }

    /** Checks only the manifest. */
    public List<UnreadableRange> runOnManifest() throws IOException {
        var _ = entries(manifest());
        return List.copyOf(found);
    }

    private PageReference manifest() {
        return new PageReference(
                log.manifest(),
                ManifestRebuild.MANIFEST_LEVEL,
                log.startOffset(),
                log.endOffset(),
                log.sizeInBytes(),
                log.segmentCount(),
                log.maxTimestampMs());
    }

    /** Returns the number of segments, manifests and pages that were missing or damaged. */
    public int faults() {
        return faults;
    }

    /** Returns how many of the {@link #faults} were written again. */
    public int repaired() {
        return repaired;
    }

    /** Returns the folders of the checked objects. Inherited ones are in those of other clusters. */
    public Set<String> folders() {
        return Set.copyOf(folders);
    }

    private void visit(PageReference reference) throws IOException {
        folders.add(ObjectNames.folderOf(reference.key()));
        for (ManifestEntry entry : entries(reference)) {
            if (entry.endOffset() > fromOffset && entry.baseOffset() < toOffset) {
                switch (entry) {
                    case PageReference page -> visit(page);
                    case RemoteSegment segment -> check(segment);
                }
            }
        }
    }

    private List<ManifestEntry> entries(PageReference page) throws IOException {
        try {
            return readTwice(() -> ManifestPage.read(store, page.key())).entries();
        } catch (DamagedObjectException | MissingObjectException e) {
            faults++;
            UnreadableRange fault = fault(page, page.key(), e);
            if (rewrites != null && rewrites.rewrite(page, log, fault)) {
                repaired++;
                return ManifestPage.read(store, page.key()).entries();
            }
            add(fault);
            return List.of();
        }
    }

    private void check(RemoteSegment segment) throws IOException {
        folders.add(ObjectNames.folderOf(segment.stem()));
        Optional<UnreadableRange> earlier = known.stream()
                .filter(range -> range.overlaps(segment.baseOffset(), segment.endOffset()))
                .findFirst();
        Optional<UnreadableRange> fault = lookUp(segment);
        if (fault.isEmpty() && (depth != Depth.LISTING || earlier.isPresent())) {
            fault = download(
                    segment,
                    depth == Depth.RECORDS || earlier.isPresent(),
                    earlier.filter(_ -> depth != Depth.RECORDS));
        }
        if (fault.isPresent()) {
            faults++;
            // A rebuild downloads the segment, so the frequent checks try it only once.
            boolean mayRebuild = earlier.isEmpty() || depth == Depth.RECORDS;
            if (rewrites != null
                    && (rewrites.rewrite(segment, fault.get())
                            || (mayRebuild && rewrites.rebuildIndex(segment, log, fault.get())))) {
                fault = download(segment, true, Optional.empty());
            }
            fault.ifPresentOrElse(this::add, () -> repaired++);
        }
    }

    private Optional<UnreadableRange> lookUp(RemoteSegment segment) throws IOException {
        for (String key : List.of(segment.indexKey(), segment.dataKey())) {
            long size = listing.sizeOf(key);
            if (size == SegmentListing.MISSING) {
                return Optional.of(fault(segment, key, new MissingObjectException(store.url(), key)));
            }
            if (size == 0 || (key.equals(segment.dataKey()) && size < segment.sizeInBytes())) {
                return Optional.of(
                        fault(segment, key, new DamagedObjectException(key, "it has only " + size + " bytes")));
            }
        }
        return Optional.empty();
    }

    /** @param earlier still holds if its first block is damaged, which saves the download of the others */
    private Optional<UnreadableRange> download(
            RemoteSegment segment, boolean withRecords, Optional<UnreadableRange> earlier) throws IOException {
        String key = segment.indexKey();
        try {
            SegmentIndex index = readTwice(() -> SegmentIndex.read(store, segment));
            key = segment.dataKey();
            if (earlier.isPresent()) {
                SegmentIndex.Block first =
                        index.blocks().get(index.blockAt(earlier.get().startOffset()));
                if (!damaged(key, List.of(first)).isEmpty()) {
                    return Optional.of(wrongChecksum(
                            key,
                            first,
                            Math.min(segment.endOffset(), earlier.get().endOffset())));
                }
            }
            List<SegmentIndex.Block> bad = new ArrayList<>();
            if (withRecords) {
                int last = index.blockAt(Math.min(toOffset, segment.endOffset()) - 1);
                for (SegmentIndex.Block suspect :
                        damaged(key, index.blocks().subList(index.blockAt(fromOffset), last + 1))) {
                    bad.addAll(damaged(key, List.of(suspect)));
                }
            }
            return bad.isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                            wrongChecksum(key, bad.getFirst(), bad.getLast().endOffset()));
        } catch (DamagedObjectException | MissingObjectException e) {
            return Optional.of(fault(segment, key, e));
        }
    }

    /** Downloads adjacent blocks with one request. */
    private List<SegmentIndex.Block> damaged(String key, List<SegmentIndex.Block> blocks) throws IOException {
        List<SegmentIndex.Block> bad = new ArrayList<>();
        long size = blocks.stream().mapToLong(SegmentIndex.Block::sizeInBytes).sum();
        byte[] buffer = new byte[(int) Math.min(size, BUFFER_BYTES)];
        try (InputStream in = downloads.apply(store.get(key, blocks.getFirst().position(), size))) {
            for (SegmentIndex.Block block : blocks) {
                CRC32C crc = new CRC32C();
                for (int left = block.sizeInBytes(); left > 0; left -= buffer.length) {
                    crc.update(buffer, 0, in.readNBytes(buffer, 0, Math.min(left, buffer.length)));
                }
                if ((int) crc.getValue() != block.crc()) {
                    bad.add(block);
                }
            }
        }
        return bad;
    }

    private static UnreadableRange wrongChecksum(String key, SegmentIndex.Block first, long endOffset) {
        return new UnreadableRange(
                first.baseOffset(),
                endOffset,
                key,
                "The object " + key + " is damaged: the block at byte " + first.position()
                        + " does not match its checksum");
    }

    private static UnreadableRange fault(ManifestEntry entry, String key, IOException cause) {
        return new UnreadableRange(
                entry.baseOffset(),
                entry.endOffset(),
                key,
                cause instanceof MissingObjectException
                        ? "The object " + key + " is missing"
                        : String.valueOf(cause.getMessage()));
    }

    private void add(UnreadableRange next) {
        boolean extendsLast = !found.isEmpty()
                && (found.size() == RANGES_MAX || found.getLast().endOffset() == next.startOffset());
        UnreadableRange first = extendsLast ? found.removeLast() : next;
        found.add(new UnreadableRange(
                Math.max(first.startOffset(), log.startOffset()), next.endOffset(), first.key(), first.cause()));
    }

    /** The first copy may have been damaged on its way. */
    static <T> T readTwice(IoSupplier<T> read) throws IOException {
        try {
            return read.get();
        } catch (DamagedObjectException first) {
            return read.get();
        }
    }
}
