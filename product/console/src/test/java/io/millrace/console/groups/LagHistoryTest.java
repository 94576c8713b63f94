package io.millrace.console.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.insight.lag.ConsumerLag.PartitionLag;
import io.millrace.insight.lag.LeaderLogs;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class LagHistoryTest {
    private final LagHistory history = new LagHistory();

    private static PartitionLag lag(String topic, long committed) {
        return new PartitionLag(
                new TopicPartition(topic, 0),
                committed,
                new LeaderLogs.Range(0, 10),
                10 - committed,
                committed < 10 ? 7 : 0);
    }

    @Test
    void keepsOneHourAndAddsUpOnlyVisibleTopics() {
        history.add(0, Map.of("g", List.of(lag("a", 0))));
        history.add(5_000, Map.of("g", List.of(lag("a", 4), lag("b", 9), lag("hidden", 0))));
        history.add(3_601_000, Map.of("g", List.of(lag("a", 10))));
        assertThat(history.of("g", topic -> !topic.equals("hidden")))
                .containsExactly(List.of(5_000L, 7L, 7L), List.of(3_601_000L, 0L, 0L));
    }

    @Test
    void hasNoPointWhileTheCoordinatorOrLeaderDoesNotAnswer() {
        history.add(0, Map.of("g", List.of(lag("a", 4))));
        history.add(1, Map.of());
        history.add(2, Map.of("g", List.of()));
        var unknown = new PartitionLag(new TopicPartition("a", 1), 4, new LeaderLogs.Range(-1, -1), 0, -1);
        history.add(3, Map.of("g", List.of(lag("a", 4), unknown)));
        assertThat(history.of("g", _ -> true)).containsExactly(List.of(0L, 6L, 7L));
    }

    @Test
    void countsTimeWithoutCommitOnlyWhileThereIsLag() {
        history.add(0, Map.of("g", List.of(lag("stuck", 1), lag("moving", 1), lag("done", 10))));
        history.add(30, Map.of("g", List.of(lag("stuck", 1), lag("moving", 2), lag("done", 10))));
        assertThat(Stream.of(lag("stuck", 1), lag("moving", 2), lag("done", 10))
                        .map(lag -> history.unchangedMs("g", lag, 40)))
                .containsExactly(40L, 10L, 0L);
    }
}
