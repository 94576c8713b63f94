package io.millrace.protocol.state;

import java.util.Collection;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Estimates the heap of strings and their collections in bytes, for a JVM with compressed references. */
public final class HeapSizes {
    /** An entry of a hash map or a persistent map, without key and value. */
    public static final int MAP_ENTRY = 80;

    /** Length of the names that connections and caches keep. A client can send 32,767 characters. */
    public static final int KEPT_NAME_CHARS_MAX = 255;

    private static final long STRING = 48;
    private static final int REFERENCE = 8;
    private static final int LATIN_1_MAX = 0xff;

    private HeapSizes() {}

    public static String shortened(String name) {
        return name.length() <= KEPT_NAME_CHARS_MAX ? name : name.substring(0, KEPT_NAME_CHARS_MAX);
    }

    /** A string takes two bytes for each character as soon as one of them is outside of Latin-1. */
    public static long of(@Nullable String text) {
        if (text == null) {
            return 0;
        }
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > LATIN_1_MAX) {
                return STRING + 2L * text.length();
            }
        }
        return STRING + text.length();
    }

    public static long of(Collection<String> texts) {
        long bytes = 0;
        for (String text : texts) {
            bytes += REFERENCE + of(text);
        }
        return bytes;
    }

    public static long of(Map<String, String> entries) {
        long bytes = 0;
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            bytes += MAP_ENTRY + of(entry.getKey()) + of(entry.getValue());
        }
        return bytes;
    }

    /** The sizes of several things together. */
    public static <T> long sum(Collection<T> items, ToLongFunction<T> size) {
        long bytes = 0;
        for (T item : items) {
            bytes += size.applyAsLong(item);
        }
        return bytes;
    }
}
