package io.millrace.protocol.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class BoundedCacheTest {
    private final BoundedCache<String, Integer> cache = new BoundedCache<>(100);

    @Test
    void keepsLoadedValuesButNoFailures() throws IOException {
        for (Exception failure : List.of(new IOException(), new IllegalStateException(new IOException()))) {
            assertThatThrownBy(() -> cache.getOrLoad("a", _ -> 1, () -> {
                        throw failure;
                    }))
                    .isSameAs(failure);
        }
        assertThat(cache.getOrLoad("a", _ -> 60, () -> 1)).isEqualTo(1);
        assertThat(cache.getOrLoad("a", _ -> 60, () -> 2)).isEqualTo(1);
        assertThat(cache.getOrLoad("b", _ -> 60, () -> 3)).isEqualTo(3);
        assertThat(cache.get("a")).isNull();
    }

    @Test
    void evictsTheLeastRecentlyUsedEntriesAboveItsBytes() {
        cache.put("a", 1, 40);
        cache.put("b", 2, 40);
        assertThat(cache.put("a", 3, 50)).isFalse();
        assertThat(cache.put("c", 4, 40)).isTrue();

        assertThat(cache.get("a")).isEqualTo(3);
        assertThat(cache.get("b")).isNull();
        assertThat(cache.get("c")).isEqualTo(4);
    }

    @Test
    void keepsTheNewestEntryEvenIfItIsTooLarge() {
        cache.put("a", 1, 10);
        cache.put("b", 2, 500);

        assertThat(cache.get("a")).isNull();
        assertThat(cache.get("b")).isEqualTo(2);
    }
}
