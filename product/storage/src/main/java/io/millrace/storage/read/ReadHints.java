package io.millrace.storage.read;

import io.millrace.storage.segment.Segment;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Remembers where recent reads ended, so that a consumer's next fetch needs no index lookup. A hint is never wrong, because
 * positions within a segment do not change and compaction creates a new {@link Segment}. Safe for any thread.
 */
final class ReadHints {
    private static final int SLOTS = 16;

    private final AtomicReferenceArray<@Nullable Hint> slots = new AtomicReferenceArray<>(SLOTS);

    /** Position in a segment of the first batch that contains an offset or a later one. */
    record Hint(long offset, Segment segment, int position) {}

    void add(Hint hint) {
        slots.lazySet(slot(hint.offset()), hint);
    }

    @Nullable
    Hint find(long offset) {
        Hint hint = slots.get(slot(offset));
        return hint != null && hint.offset() == offset ? hint : null;
    }

    private static int slot(long offset) {
        return (int) ((offset * 0x9E3779B97F4A7C15L) >>> 60);
    }
}
