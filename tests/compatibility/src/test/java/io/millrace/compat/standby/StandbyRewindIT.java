package io.millrace.compat.standby;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;

/** The commands tell the operator of a former primary what happens to the records that only that cluster has. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class StandbyRewindIT {
    @Test
    void eachAdviceLeadsToARewindThatKeepsTheLostRecords() {
        try (var east = Region.single("rewind-east");
                var west = Region.single("rewind-west")) {
            east.write("orders", List.of("shared"));
            west.follow(east);
            west.awaitCut();
            west.kill();
            east.write("orders", List.of("lost"));
            east.millrace("topic", "alter", "orders", "--partitions", "2").assertSucceeded();
            east.kill();
            west.startAgain();
            west.millrace("standby", "promote", "--force").assertSucceeded();
            east.startAgain();
            east.awaitStatus("was promoted by force");

            assertThat(west.refusalToFollow(east)).contains("is the former primary of this cluster", "--rewind");
            assertThat(east.millrace("standby", "promote").assertFailed().err()).contains("--rewind");
            var dryRun = east.createLink(west, "--dry-run", "--json").assertFailed();
            assertThat(dryRun.out()).contains("\"offsetsAhead\":{\"orders\":1}");
            assertThat(dryRun.err()).contains("would not be copied", "lacks: orders.", "--rewind");
            assertThat(east.createLink(west).assertFailed().out()).contains("not copied:\n  orders: ", "--rewind");
            assertThat(east.refusalToFollow(west)).contains("cannot be rewound", "orders (2)");

            west.millrace("topic", "alter", "orders", "--partitions", "2").assertSucceeded();
            assertThat(east.follow(west, "--rewind").err()).contains("only this cluster has in orders: 1");
            east.awaitCut();

            assertThat(east.millrace("consume", "orders", "--until-end").lines())
                    .containsExactly("shared");
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .untilAsserted(() ->
                            assertThat(east.millrace("topic", "unknown").out()).contains("orders"));
        }
    }

    @Test
    void createNamesWhatHappensToExcludedAndPurgedTopics() {
        try (var east = Region.single("excluded-east");
                var west = Region.single("excluded-west")) {
            List.of("ahead", "equal", "purged").forEach(topic -> east.write(topic, List.of("shared")));
            west.follow(east);
            west.awaitCut();
            west.kill();
            east.write("ahead", List.of("lost"));
            east.millrace("topic", "purge", "purged").assertSucceeded();
            east.kill();
            west.startAgain();
            west.millrace("standby", "promote", "--force").assertSucceeded();
            east.startAgain();
            east.awaitStatus("was promoted by force");

            assertThat(east.follow(west, "--rewind", "--exclude", "ahead,equal").out())
                    .contains("in the link before: equal.", "lack records:\n  purged: ");
            east.write("ahead", List.of("own"));

            var returned = east.follow(west, "--rewind", "--exclude=");
            assertThat(returned.err())
                    .contains("only this cluster has in ahead: 2")
                    .doesNotContain("cannot be copied");
            assertThat(returned.out()).doesNotContain("in the link before");
        }
    }

    /** No offset differs before the command, so only the brokers can find these stops. */
    @Test
    void createNamesTheTopicsThatALostSettingOrPartitionStops() {
        try (var east = Region.single("stops-east");
                var west = Region.single("stops-west")) {
            List.of("compacted", "grown", "same").forEach(topic -> east.write(topic, List.of("shared")));
            west.follow(east);
            west.awaitCut();
            west.kill();
            east.millrace("topic", "alter", "grown", "--partitions", "2").assertSucceeded();
            east.millrace("config", "set", "--topic", "compacted", "cleanup.policy=compact")
                    .assertSucceeded();
            east.kill();
            west.startAgain();
            west.millrace("standby", "promote", "--force").assertSucceeded();
            east.startAgain();

            assertThat(east.createLink(west).assertFailed().out())
                    .contains("compacted: This cluster has compacted it", "grown: It has more partitions")
                    .doesNotContain("same: ");

            west.millrace("topic", "alter", "grown", "--partitions", "2").assertSucceeded();
            assertThat(east.createLink(west, "--json").assertFailed().out())
                    .contains("\"stoppedTopics\":[\"compacted\"]");
            assertThat(east.follow(west, "--rewind", "--json").out()).contains("\"stoppedTopics\":[]");
            east.awaitCut();
        }
    }
}
