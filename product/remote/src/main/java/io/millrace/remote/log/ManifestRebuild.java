package io.millrace.remote.log;

import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds the entries of a lost manifest or page, from its end backwards. The name of each object has its end offset, and its contents
 * have the end offset of the one before. Blocks.
 *
 * @param logStartOffset entries before it are added only if they are still there, for older restore points
 */
record ManifestRebuild(ObjectStore store, String folder, long logStartOffset) {
    /** Stands for a manifest, whose entries may have any level. */
    static final int MANIFEST_LEVEL = Integer.MAX_VALUE;

    private static final String PAGE = ".page";

    /** Returns empty if a further object is lost, or if an interrupted upload has left a second candidate. */
    Optional<ManifestPage> rebuild(PageReference lost) throws IOException {
        boolean isManifest = lost.level() == MANIFEST_LEVEL;
        List<ManifestEntry> entries = new ArrayList<>();
        long offset = lost.endOffset();
        while (offset > (isManifest ? 0 : lost.baseOffset())) {
            Optional<ManifestEntry> entry = endingAt(offset, lost.level())
                    .filter(found -> isManifest ? mayPrecede(found, entries) : found.level() == lost.level() - 1);
            if (entry.isEmpty()) {
                break;
            }
            entries.addFirst(entry.get());
            offset = entry.get().baseOffset();
        }
        return offset <= Math.max(lost.baseOffset(), logStartOffset)
                ? Optional.of(new ManifestPage(entries))
                : Optional.empty();
    }

    /** The levels in a manifest never rise, and none has enough entries for a page. */
    private static boolean mayPrecede(ManifestEntry entry, List<ManifestEntry> later) {
        return later.stream().allMatch(each -> each.level() <= entry.level())
                && later.stream().filter(each -> each.level() == entry.level()).count() + 1
                        < RemoteLogWriter.PAGE_ENTRIES;
    }

    /** Returns the highest entry below a level. A page has the name of its last segment, with another suffix. */
    private Optional<ManifestEntry> endingAt(long offset, int belowLevel) throws IOException {
        Map<String, Long> modifiedMs = objectsAt(offset);
        List<String> indexes = modifiedMs.keySet().stream()
                .filter(key -> key.endsWith(ObjectNames.INDEX))
                .toList();
        if (indexes.size() != 1) {
            return Optional.empty();
        }
        String key = indexes.getFirst();
        String stem = key.substring(0, key.length() - ObjectNames.INDEX.length());
        int level = 0;
        while (level + 1 < belowLevel && modifiedMs.containsKey(stem + PAGE + (level + 1))) {
            level++;
        }
        try {
            String page = stem + PAGE + level;
            return Optional.of(
                    level > 0
                            ? PageReference.to(
                                    page, ManifestPage.read(store, page).entries())
                            : segment(
                                    stem,
                                    SegmentIndex.read(store, key, offset),
                                    Objects.requireNonNull(modifiedMs.get(key))));
        } catch (DamagedObjectException | MissingObjectException alsoLost) {
            return Optional.empty();
        }
    }

    private Map<String, Long> objectsAt(long offset) throws IOException {
        String prefix = ObjectNames.before(folder, offset);
        Map<String, Long> modifiedMs = new HashMap<>();
        for (var page = store.list(prefix, "");
                !page.isEmpty();
                page = store.list(prefix, page.getLast().key())) {
            page.forEach(object -> modifiedMs.put(object.key(), object.modifiedMs()));
        }
        return modifiedMs;
    }

    private static RemoteSegment segment(String stem, SegmentIndex index, long uploadedMs) {
        SegmentIndex.Block last = index.blocks().getLast();
        long maxTimestampMs = index.blocks().stream()
                .mapToLong(SegmentIndex.Block::maxTimestampMs)
                .max()
                .orElse(-1);
        return new RemoteSegment(
                stem,
                index.blocks().getFirst().baseOffset(),
                last.endOffset(),
                last.position() + last.sizeInBytes(),
                maxTimestampMs,
                maxTimestampMs < 0 ? uploadedMs : maxTimestampMs,
                index.snapshot().lastLeaderEpoch());
    }
}
