package io.millrace.teams;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CommonPrefixTest {
    private static Map<String, Long> numbered(String prefix, int count) {
        return IntStream.range(0, count).boxed().collect(Collectors.toMap(index -> prefix + index, _ -> 1L));
    }

    @Test
    void endsAtTheSeparatorBeforeARunningNumber() {
        Map<String, Long> names = new HashMap<>(numbered("billing-tx-", 1_900));
        names.putAll(numbered("search-", 100));

        assertThat(CommonPrefix.of(names)).contains(new CommonPrefix("billing-tx-", 1_900, 95));
    }

    @Test
    void namesOneLargeGroup() {
        Map<String, Long> names = new HashMap<>(numbered("search-", 100));
        names.put("search-all", 900L);

        assertThat(CommonPrefix.of(names)).contains(new CommonPrefix("search-all", 1, 90));
    }

    @Test
    void namesNobodyIfTheUseIsSpread() {
        assertThat(CommonPrefix.of(Map.of("a", 1L, "b", 1L, "c", 1L, "d", 1L))).isEmpty();
        assertThat(CommonPrefix.of(Map.of())).isEmpty();
    }
}
