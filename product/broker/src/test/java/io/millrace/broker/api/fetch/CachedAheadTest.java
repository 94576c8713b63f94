package io.millrace.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CachedAheadTest {
    private final CachedAhead cached = new CachedAhead(100, 200, 2_500, 0);

    @Test
    void coversAsManyFetchesAsFitIntoTheCheckedBytes() {
        assertThat(cached.afterFetch(1_000).covers(140, 1_000, 0)).isTrue();
        assertThat(cached.afterFetch(1_000).afterFetch(1_000).covers(180, 1_000, 0))
                .isFalse();
    }

    @Test
    void doesNotCoverAConsumerThatHasMovedElsewhere() {
        assertThat(cached.covers(99, 1_000, 0)).isFalse();
        assertThat(cached.covers(200, 1_000, 0)).isFalse();
    }

    @Test
    void expiresAfterOneSecond() {
        assertThat(cached.covers(100, 1_000, 999_999_999)).isTrue();
        assertThat(cached.covers(100, 1_000, 1_000_000_000)).isFalse();
    }
}
