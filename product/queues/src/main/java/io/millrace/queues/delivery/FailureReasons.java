package io.millrace.queues.delivery;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Keeps the reasons that workers have given, until the dead letters of their records are written. Guarded by the lock of the share-partition. */
public final class FailureReasons {
    private static final int CHARS_MAX = 1_000;
    private static final int ENTRY_BYTES = 120;

    private final NavigableMap<Long, String> byOffset = new TreeMap<>();
    private long heapBytes;

    /** Returns the start of a long reason, such as a stack trace. */
    public static String shortened(String reason) {
        if (reason.length() <= CHARS_MAX) {
            return reason;
        }
        return reason.substring(0, Character.isHighSurrogate(reason.charAt(CHARS_MAX - 1)) ? CHARS_MAX - 1 : CHARS_MAX);
    }

    public void put(long offset, String reason) {
        String kept = shortened(reason);
        if (!kept.isEmpty() && byOffset.putIfAbsent(offset, kept) == null) {
            heapBytes += heapBytesOf(kept);
        }
    }

    public void remove(DeadLetters written) {
        Map<Long, String> range = byOffset.subMap(written.firstOffset(), true, written.lastOffset(), true);
        range.values().forEach(reason -> heapBytes -= heapBytesOf(reason));
        range.clear();
    }

    public Map<Long, String> copy() {
        return Map.copyOf(byOffset);
    }

    public long heapBytes() {
        return heapBytes;
    }

    private static long heapBytesOf(String reason) {
        return ENTRY_BYTES + 2L * reason.length();
    }
}
