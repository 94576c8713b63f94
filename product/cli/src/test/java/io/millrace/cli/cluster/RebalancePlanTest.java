package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.balance.PlacedPartition;
import io.millrace.metadata.balance.UsableBroker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** The output of {@code cluster rebalance} for two brokers and two partitions, planned without a broker's report. */
class RebalancePlanTest {
    private static String text(List<Integer> secondReplicas, int... leadersInSync) {
        ClusterLayout layout = new ClusterLayout(
                List.of(new UsableBroker(0, Optional.empty(), true), new UsableBroker(1, Optional.empty(), true)),
                List.of(new PlacedPartition("t", 0, List.of(0, 1), 5), new PlacedPartition("t", 1, secondReplicas, 5)),
                Map.of(),
                Set.of(),
                IntStream.range(0, leadersInSync.length)
                        .boxed()
                        .collect(Collectors.toMap(
                                index -> new TopicPartition("t", index), index -> leadersInSync[index])));
        return ClusterRebalanceCommand.text(
                layout, RebalancePlan.fromLayout(layout), " Run this again with --execute.");
    }

    @Test
    void saysBalancedOnlyIfThePreferredLeadersLead() {
        assertThat(text(List.of(1, 0), 0, 1)).isEqualTo("The cluster is balanced.\n");
        assertThat(text(List.of(1, 0), 0, 0)).contains("preferred leaders that do not lead", "--execute");
    }

    @Test
    void showsTheReasonOfMoves() {
        assertThat(text(List.of(0, 1), 0, 0)).contains("uneven leaders of topic t (2 on broker 0, 0 on broker 1)");
    }

    @Test
    void namesWhatStaysUneven() {
        assertThat(text(List.of(0, 1)))
                .contains(
                        "Nothing can be moved now",
                        "2 partition(s) are moving already or not in sync",
                        "uneven leaders")
                .doesNotContain("balanced");
    }
}
