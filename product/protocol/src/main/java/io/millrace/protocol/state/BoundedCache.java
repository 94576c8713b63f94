package io.millrace.protocol.state;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** A cache that evicts the least recently used entries above a number of bytes. The newest always stays. Safe for any thread. */
public final class BoundedCache<K, V> {
    private record Sized<V>(V value, long bytes) {}

    private final long bytesMax;
    private final SequencedMap<K, Sized<V>> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    public BoundedCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public synchronized @Nullable V get(K key) {
        Sized<V> entry = entries.get(key);
        return entry == null ? null : entry.value();
    }

    /**
     * Returns whether the key is new.
     *
     * @param entryBytes the estimated heap of key and value
     */
    public synchronized boolean put(K key, V value, long entryBytes) {
        Sized<V> before = entries.put(key, new Sized<>(value, entryBytes));
        bytes += entryBytes - (before == null ? 0 : before.bytes());
        while (bytes > bytesMax && entries.size() > 1) {
            bytes -= entries.pollFirstEntry().getValue().bytes();
        }
        return before == null;
    }
}
