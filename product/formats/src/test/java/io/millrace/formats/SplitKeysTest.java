package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

class SplitKeysTest {
    @Test
    void findsEachSplitKeyInOneOfThePassesThatItsMemoryNeeds() {
        var keys = new SplitKeys(10);
        List<Integer> found = new ArrayList<>();
        int passes = 0;
        do {
            passes++;
            for (int i = 0; i < 200; i++) {
                int key = i % 100;
                keys.add(Utils.utf8("k" + key), i >= 100 && key % 25 == 0 ? 1 : 0)
                        .ifPresent(_ -> found.add(key));
            }
        } while (keys.nextPass());
        assertThat(found).containsExactlyInAnyOrder(0, 25, 50, 75);
        assertThat(passes).isEqualTo(10);
    }

    @Test
    void needsAnOrderUnlessNoTopicIsCompacted() {
        Map<String, String> policies = Map.of("events", "delete", "table", "compact,delete");
        assertThat(SplitKeys.needForOrder(List.of("events"), policies::get)).isEmpty();
        assertThat(SplitKeys.needForOrder(List.of("events", "table"), policies::get))
                .hasValueSatisfying(reason -> assertThat(reason).contains("table is compacted"));
        assertThat(SplitKeys.needForOrder(List.of("hidden"), policies::get))
                .hasValueSatisfying(reason -> assertThat(reason).contains("DescribeConfigs"));
    }
}
