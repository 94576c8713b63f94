package io.millrace.storage.log;

import java.util.ArrayList;
import java.util.List;

/**
 * Remembers where the consumers and followers of a log continue. A reader counts for {@link #MEMORY_MS} after its last fetch, so that one that
 * restarts, or whose partition goes to another member, still finds its records in the page cache. Safe for any thread.
 */
public final class ReaderOffsets {
    static final long MEMORY_MS = 600_000;

    /** Beyond this number, a new reader replaces the one that is furthest ahead. */
    static final int READERS_MAX = 16;

    private final List<Reader> readers = new ArrayList<>(0);

    private static final class Reader {
        private int id;
        private long offset;
        private long seenMs;
    }

    /** @param id stays the same between the fetches of one reader */
    public synchronized void fetches(int id, long offset, long nowMs) {
        Reader reader = slotFor(id, nowMs);
        reader.id = id;
        reader.offset = offset;
        reader.seenMs = nowMs;
    }

    /**
     * Counts a fetch whose reader is unknown. A later fetch may come from a faster reader, so each period of {@link #MEMORY_MS} counts as one
     * reader that stays at the lowest offset of that period.
     */
    public synchronized void fetchesAnonymously(long offset, long nowMs) {
        int id = Integer.MIN_VALUE + (int) (nowMs / MEMORY_MS);
        long lowest = offset;
        for (Reader reader : readers) {
            lowest = reader.id == id ? Math.min(lowest, reader.offset) : lowest;
        }
        fetches(id, lowest, nowMs);
    }

    private Reader slotFor(int id, long nowMs) {
        for (int i = 0; i < readers.size(); i++) {
            if (readers.get(i).id == id) {
                return readers.get(i);
            }
        }
        forgetAbsent(nowMs);
        if (readers.size() < READERS_MAX) {
            readers.add(new Reader());
            return readers.getLast();
        }
        Reader furthest = readers.getFirst();
        for (Reader reader : readers) {
            furthest = reader.offset > furthest.offset ? reader : furthest;
        }
        return furthest;
    }

    /** Returns the offset of the slowest reader, or {@code Long.MAX_VALUE} without readers. */
    public synchronized long lowest(long nowMs) {
        forgetAbsent(nowMs);
        return readers.stream().mapToLong(reader -> reader.offset).min().orElse(Long.MAX_VALUE);
    }

    private void forgetAbsent(long nowMs) {
        readers.removeIf(reader -> nowMs - reader.seenMs > MEMORY_MS);
    }
}
