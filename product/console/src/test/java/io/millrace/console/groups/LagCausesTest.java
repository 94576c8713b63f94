package io.millrace.console.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.console.view.ConsoleView;
import io.millrace.insight.lag.ConsumerLag.PartitionLag;
import io.millrace.insight.lag.LeaderLogs.Range;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LagCausesTest {

    private static final ConsoleView VIEW = (ConsoleView) Proxy.newProxyInstance(
            ConsoleView.class.getClassLoader(), new Class<?>[] {ConsoleView.class}, (_, method, _) -> {
                throw new UnsupportedOperationException(method.getName());
            });

    @ParameterizedTest
    @CsvSource({"consumer, 0, true", "'', 2, false", "'', 11, true"})
    void groupThatNeverHadMembersCountsAsStuckOnlyAfterTenMinutesWithoutACommit(
            String protocol, int minutes, boolean isStuck) {
        var lags = List.of(new PartitionLag(new TopicPartition("t", 0), 4, new Range(0, 10), 6, 1_000));
        var history = new LagHistory();
        history.add(System.currentTimeMillis() - TimeUnit.MINUTES.toMillis(minutes), Map.of("g", lags));
        var group = new ConsoleView.Group("g", "Empty", "classic", protocol, 0);

        assertThat(new LagCauses(VIEW, history, group, List.of())
                        .progress(lags.getFirst())
                        .isUnchanged())
                .isEqualTo(isStuck);
    }
}
