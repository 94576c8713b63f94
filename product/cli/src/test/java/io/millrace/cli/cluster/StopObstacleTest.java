package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.insight.verdict.DescribedMinInSync;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each digit is the id of a broker. Broker 0 is to be stopped. */
class StopObstacleTest {
    private static List<Integer> ids(String digits) {
        return digits.chars().mapToObj(digit -> digit - '0').toList();
    }

    private static List<Node> nodes(String digits) {
        return ids(digits).stream().map(id -> new Node(id, "host", 9092)).toList();
    }

    private static String summary(Stream<StopObstacle> obstacles) {
        return obstacles
                .map(obstacle -> obstacle.reason() + (obstacle.isTemporary() ? " for now" : ""))
                .findFirst()
                .orElse("safe");
    }

    @ParameterizedTest
    @CsvSource({
        "012, 012, 2, safe",
        "012, 01, 1, safe",
        "012, 1, 2, safe",
        "012, 01, 2, min_insync_replicas for now",
        "012, 012, 3, min_insync_replicas",
        "01, 01, 3, min_insync_replicas",
        "012, 0, 1, last_copy for now",
        "0, 0, 1, last_copy"
    })
    void needsEnoughOtherInSyncReplicas(String replicas, String inSync, int minInSync, String expected) {
        var partition = new TopicPartitionInfo(0, nodes(inSync).getFirst(), nodes(replicas), nodes(inSync));
        var topic = new TopicDescription("t", false, List.of(partition));
        assertThat(summary(
                        StopObstacle.ofPartitions(0, List.of(topic), _ -> new DescribedMinInSync(minInSync, false))
                                .stream()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"01, safe", "012, min_insync_replicas for now"})
    void appliesTheDefaultOfTwoOnlyFromThreeReplicasOn(String replicas, String expected) {
        var partition = new TopicPartitionInfo(0, nodes("0").getFirst(), nodes(replicas), nodes("01"));
        var topic = new TopicDescription("t", false, List.of(partition));

        assertThat(summary(StopObstacle.ofPartitions(0, List.of(topic), _ -> new DescribedMinInSync(2, true)).stream()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0, quorum",
        "01, 01, safe",
        "01, 0, quorum for now",
        "012, 012, safe",
        "012, 013, quorum for now",
        "123, 01, safe",
        "01234, 0123, safe",
        "01234, 012, quorum for now"
    })
    void needsAMajorityOfTheVoters(String voters, String running, String expected) {
        assertThat(summary(StopObstacle.ofQuorum(0, Set.copyOf(ids(voters)), Set.copyOf(ids(running))).stream()))
                .isEqualTo(expected);
    }
}
