package io.millrace.compat.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.FreePort;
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
    void topicsThatWereCopiedStayInTheLinkAfterAFailover() {
        try (var east = Region.single("excluded-east");
                var west = Region.single("excluded-west")) {
            List.of("ahead", "equal", "purged").forEach(topic -> east.write(topic, List.of("shared")));
            west.follow(east);
            west.awaitCut();
            assertThat(west.follow(east, "--topic", "purged").out()).contains("in the link before: ahead, equal.");
            west.kill();
            east.write("ahead", List.of("lost"));
            east.millrace("topic", "purge", "purged").assertSucceeded();
            east.kill();
            west.startAgain();
            west.millrace("standby", "promote", "--force").assertSucceeded();
            west.write("ahead", List.of("later"));
            east.startAgain();
            east.awaitStatus("was promoted by force");

            assertThat(east.createLink(west).assertFailed().out())
                    .contains("It copies purged,", "not copied:\n  ahead: ");
            var rewound = east.follow(west, "--rewind");
            assertThat(rewound.err()).contains("only this cluster has in ahead: 1");
            assertThat(rewound.out()).contains("in the link before: ahead, equal.", "lack records:\n  purged: ");
            east.awaitCut();
            assertThat(east.read("ahead")).containsExactly("shared", "later");
        }
    }

    @Test
    void linkAfterADetachKeepsTheTopicsThatWereNeverCopied() {
        try (var east = Region.single("detached-east");
                var west = Region.single("detached-west")) {
            west.write("orders", List.of("shared"));
            east.follow(west, "--topic", "orders");
            east.awaitCut();
            east.millrace("standby", "promote").assertSucceeded();
            east.write("own", List.of("kept"));
            west.millrace("standby", "promote", "--force", "--detach").assertSucceeded();
            east.write("orders", List.of("lost"));

            assertThat(east.follow(west, "--rewind", "--topic=").err())
                    .contains("only this cluster has in orders: 1", "does not leave them out: own.");
            east.awaitCut();

            assertThat(east.read("orders")).containsExactly("shared");
            east.write("own", List.of("later"));
            assertThat(east.read("own")).containsExactly("kept", "later");
        }
    }

    /** The former primary can learn of the promotion by itself, and then has the link from before the switch. */
    @Test
    void formerPrimaryTakesTheLatestPatternsOfThePair() {
        try (var east = Region.single("patterns-east");
                var west = Region.single("patterns-west")) {
            west.write("orders", List.of("shared"));
            east.follow(west, "--topic", "orders");
            east.awaitCut();
            east.millrace("standby", "promote").assertSucceeded();
            west.follow(east, "--topic=", "--exclude", "local");
            west.awaitCut();
            east.kill();
            west.millrace("standby", "promote", "--force").assertSucceeded();
            // West does not know the new address, so it cannot tell east.
            east.cluster().broker(0).listenOn("PLAINTEXT://127.0.0.1:" + FreePort.next());
            east.startAgain();
            east.awaitStatus("was promoted by force");

            assertThat(east.follow(west).out()).contains("It copies all topics but local");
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
