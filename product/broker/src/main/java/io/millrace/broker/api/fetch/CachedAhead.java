package io.millrace.broker.api.fetch;

import java.util.concurrent.TimeUnit;

/**
 * Old records ahead of a consumer that were found in the page cache. Fetches of them need no {@link PageCachePrefetch}.
 *
 * @param bytes what is left of them, if each fetch so far was of the largest size
 * @param checkedNanos when they were found
 */
record CachedAhead(long fromOffset, long toOffset, int bytes, long checkedNanos) {
    /** After this time the pages may have been evicted. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(1);

    boolean covers(long offset, int maxBytes, long nowNanos) {
        return offset >= fromOffset && offset < toOffset && maxBytes <= bytes && isFresh(nowNanos);
    }

    boolean isFresh(long nowNanos) {
        return nowNanos - checkedNanos < VALID_NANOS;
    }

    CachedAhead afterFetch(int maxBytes) {
        return new CachedAhead(fromOffset, toOffset, bytes - maxBytes, checkedNanos);
    }
}
