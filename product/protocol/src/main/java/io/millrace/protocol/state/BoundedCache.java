package io.millrace.protocol.state;

import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.Ints;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A cache that evicts the least recently used entries above a number of bytes. The newest always stays. Guava's cache is created for the
 * first entry, so that the start of a broker does not load that library. Safe for any thread.
 */
public final class BoundedCache<K, V> {
    private record Sized<V>(V value, long bytes) {}

    private final long bytesMax;
    private volatile @Nullable Cache<K, Sized<V>> entries;

    public BoundedCache(long bytesMax) {
        this.bytesMax = Math.max(1, bytesMax);
    }

    public @Nullable V get(K key) {
        Cache<K, Sized<V>> present = entries;
        Sized<V> entry = present == null ? null : present.getIfPresent(key);
        return entry == null ? null : entry.value();
    }

    /**
     * Returns whether the key is new.
     *
     * @param entryBytes the estimated heap of key and value
     */
    public boolean put(K key, V value, long entryBytes) {
        return entries().asMap().put(key, new Sized<>(value, entryBytes)) == null;
    }

    /** Loads a missing value. Threads that need the same one wait for one call of the loader. A failure is not cached. */
    public V getOrLoad(K key, ToLongFunction<V> entryBytes, Callable<V> loader) throws IOException {
        try {
            return entries()
                    .get(key, () -> {
                        V value = loader.call();
                        return new Sized<>(value, entryBytes.applyAsLong(value));
                    })
                    .value();
        } catch (ExecutionException | RuntimeException wrapped) {
            Throwable cause = Objects.requireNonNullElse(wrapped.getCause(), wrapped);
            Throwables.throwIfUnchecked(cause);
            throw cause instanceof IOException failure ? failure : new IOException(cause);
        }
    }

    /** Guava divides the limit among its segments, and drops an entry that exceeds it. So there is one segment, and weights are capped. */
    private synchronized Cache<K, Sized<V>> entries() {
        if (entries == null) {
            entries = CacheBuilder.newBuilder()
                    .concurrencyLevel(1)
                    .maximumWeight(bytesMax)
                    .<K, Sized<V>>weigher((_, entry) -> Ints.saturatedCast(Math.min(entry.bytes(), bytesMax)))
                    .build();
        }
        return entries;
    }
}
