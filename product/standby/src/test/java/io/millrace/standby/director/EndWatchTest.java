package io.millrace.standby.director;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.standby.machine.Findings;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class EndWatchTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void statusHasLaterEndsOnlyUntilTheDirectorMeasuresAgain() {
        var found = new Findings(0);
        found.measured(Map.of(ORDERS, 2L));
        try (var watch = new EndWatch(() -> found, _ -> Map.of(ORDERS, 1_005L), () -> {})) {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(watch.latest().ownEnds()).containsEntry(ORDERS, 1_005L));

            found.measured(Map.of());

            assertThat(watch.latest().ownEnds()).isEmpty();
        }
    }
}
