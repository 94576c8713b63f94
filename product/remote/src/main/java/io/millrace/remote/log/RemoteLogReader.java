package io.millrace.remote.log;

import io.millrace.metadata.remote.RemoteLog;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds segments in a remote log. A lookup reads the manifest and at most two pages of each level. Segments that end at or before the
 * log's start do not exist for it. The first segment may have deleted records, whose timestamps count.
 */
public record RemoteLogReader(RemoteLog log, ManifestPages pages) {

    /** Returns the first segment that ends behind an offset. For an offset in the log that is the one that contains it. */
    public Optional<RemoteSegment> segmentAt(long offset) throws IOException {
        return find(offset, _ -> true);
    }

    public Optional<RemoteSegment> lastSegment() throws IOException {
        return segmentAt(log.endOffset() - 1);
    }

    /** Returns the first segment that ends behind an offset and has a record with at least this timestamp. */
    public Optional<RemoteSegment> firstAtOrAfter(long timestampMs, long fromOffset) throws IOException {
        return timestampMs > log.maxTimestampMs()
                ? Optional.empty()
                : find(fromOffset, entry -> entry.maxTimestampMs() >= timestampMs);
    }

    /** Of the segments that end behind an offset, returns the first with the largest timestamp. */
    public Optional<RemoteSegment> withMaxTimestamp(long fromOffset) throws IOException {
        return firstAtOrAfter(totalsFrom(fromOffset).maxTimestampMs, fromOffset);
    }

    /** Offers the segments that end behind an offset to a test, in order, and returns the first that passes. */
    public Optional<RemoteSegment> firstMatching(long fromOffset, Predicate<RemoteSegment> test) throws IOException {
        return find(fromOffset, entry -> !(entry instanceof RemoteSegment segment) || test.test(segment));
    }

    /** Returns the log without the records before an offset. Nothing has to be written for that. */
    public RemoteLog startingAt(long offset) throws IOException {
        if (offset <= log.startOffset()) {
            return log;
        }
        Optional<RemoteSegment> oldest = segmentAt(offset);
        if (oldest.isEmpty()) {
            return log.emptied();
        }
        Totals totals = totalsFrom(offset);
        return new RemoteLog(
                log.manifest(),
                offset,
                log.endOffset(),
                log.lastLeaderEpoch(),
                totals.sizeInBytes,
                // Inherited segments are the oldest ones.
                Math.max(0, log.inheritedBytes() - (log.sizeInBytes() - totals.sizeInBytes)),
                totals.segmentCount,
                totals.maxTimestampMs,
                summary(oldest.get()));
    }

    /** Whether an object belongs to the log. The end offset is that in its name. */
    public boolean refersTo(String key, long endOffset) throws IOException {
        if (endOffset <= log.startOffset() || endOffset > log.endOffset()) {
            return false;
        }
        String pageKey = log.manifest();
        while (!pageKey.equals(key)) {
            ManifestEntry entry = pages.read(pageKey).entries().stream()
                    .filter(each -> each.endOffset() >= endOffset)
                    .findFirst()
                    .orElseThrow(() -> new DamagedObjectException(log.manifest(), "it ends before " + endOffset));
            switch (entry) {
                case RemoteSegment segment -> {
                    return key.equals(segment.dataKey()) || key.equals(segment.indexKey());
                }
                case PageReference page -> pageKey = page.key();
            }
        }
        return true;
    }

    static RemoteLog.OldestSegment summary(RemoteSegment segment) {
        return new RemoteLog.OldestSegment(segment.endOffset(), segment.sizeInBytes(), segment.retentionTimestampMs());
    }

    /** Returns the entries of the manifest that end behind an offset, which must not be before the log's start. */
    List<ManifestEntry> manifestFrom(long offset) throws IOException {
        return offset >= log.endOffset() ? List.of() : entriesFrom(log.manifest(), offset);
    }

    private List<ManifestEntry> entriesFrom(String key, long offset) throws IOException {
        List<ManifestEntry> entries = pages.read(key).entries();
        int first = 0;
        while (first < entries.size() && entries.get(first).endOffset() <= offset) {
            first++;
        }
        return entries.subList(first, entries.size());
    }

    private Optional<RemoteSegment> find(long fromOffset, Predicate<ManifestEntry> test) throws IOException {
        long offset = Math.max(fromOffset, log.startOffset());
        return Optional.ofNullable(find(manifestFrom(offset), offset, test));
    }

    private @Nullable RemoteSegment find(List<ManifestEntry> entries, long offset, Predicate<ManifestEntry> test)
            throws IOException {
        for (ManifestEntry entry : entries) {
            if (test.test(entry)) {
                RemoteSegment found = switch (entry) {
                    case RemoteSegment segment -> segment;
                    case PageReference page -> find(entriesFrom(page.key(), offset), offset, test);
                };
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    private Totals totalsFrom(long fromOffset) throws IOException {
        long offset = Math.max(fromOffset, log.startOffset());
        Totals totals = new Totals();
        add(manifestFrom(offset), offset, totals);
        return totals;
    }

    private void add(List<ManifestEntry> entries, long offset, Totals totals) throws IOException {
        for (ManifestEntry entry : entries) {
            if (entry instanceof PageReference page && page.baseOffset() < offset) {
                add(entriesFrom(page.key(), offset), offset, totals);
            } else {
                totals.sizeInBytes += entry.sizeInBytes();
                totals.segmentCount += entry.segmentCount();
                totals.maxTimestampMs = Math.max(totals.maxTimestampMs, entry.maxTimestampMs());
            }
        }
    }

    private static final class Totals {
        private long sizeInBytes;
        private long segmentCount;
        private long maxTimestampMs = -1;
    }
}
