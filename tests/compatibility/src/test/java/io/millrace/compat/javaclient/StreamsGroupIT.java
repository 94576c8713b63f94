package io.millrace.compat.javaclient;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.KafkaTool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberAssignment.TaskIds;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.streams.StreamsConfig;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka Streams with the streams group protocol against one broker (KIP-1071). */
class StreamsGroupIT {
    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.with(Map.of(
            "group.streams.initial.rebalance.delay.ms", "0",
            "group.streams.heartbeat.interval.ms", "300",
            "group.streams.num.standby.replicas", "1"));

    @TempDir
    private Path folder;

    private final JavaClients clients = new JavaClients(BROKER.bootstrap());

    @ParameterizedTest
    @ValueSource(strings = {StreamsConfig.AT_LEAST_ONCE, StreamsConfig.EXACTLY_ONCE_V2})
    void countsWordsWhileInstancesJoinAndLeave(String guarantee) {
        var wordCount = new StreamsWordCount(clients, guarantee, folder);
        List<String> words = List.of("alpha", "beta", "gamma", "delta", "epsilon");
        try (var first = wordCount.start("first")) {
            wordCount.write(words, 40);
            wordCount.awaitCounts();
            try (var _ = wordCount.start("second")) {
                Awaitility.await()
                        .untilAsserted(() -> assertThat(
                                        awaitStable(wordCount.application(), 2).members())
                                .allSatisfy(member -> {
                                    assertThat(count(member.assignment().activeTasks()))
                                            .isEqualTo(StreamsWordCount.PARTITIONS);
                                    assertThat(count(member.assignment().standbyTasks()))
                                            .isEqualTo(StreamsWordCount.PARTITIONS / 2);
                                }));
                wordCount.write(words, 40);
                wordCount.awaitCounts();
                first.close(Duration.ofSeconds(30));
                wordCount.write(words, 40);
                wordCount.awaitCounts();
                awaitStable(wordCount.application(), 1);
            }
        }
        if (guarantee.equals(StreamsConfig.EXACTLY_ONCE_V2)) {
            assertThat(wordCount.results()).hasSize((int) wordCount.writtenWords());
        }
    }

    @Test
    void toolsShowAndDeleteTheGroup() {
        var wordCount = new StreamsWordCount(clients, StreamsConfig.AT_LEAST_ONCE, folder);
        String group = wordCount.application();
        try (var _ = wordCount.start("shown")) {
            wordCount.write(List.of("word"), StreamsWordCount.PARTITIONS);
            wordCount.awaitCounts();
            awaitStable(group, 1);
            Awaitility.await()
                    .untilAsserted(() -> assertThat(streamsGroups("--describe", "--group", group))
                            .containsPattern(wordCount.input() + "\\s+3\\s+0"));
            assertThat(streamsGroups("--describe", "--group", group, "--members"))
                    .containsPattern("ACTIVE: 0:\\[0,1,2,3]; 1:\\[0,1,2,3]");
            assertThat(run(Checkout.root().resolve("millrace").toString(), "group", "describe", group))
                    .contains("type streams", "state Stable")
                    .containsPattern("1\\s+3\\s+\\S+\\s+shown-StreamThread-1-consumer");
        }
        assertThat(streamsGroups("--delete", "--group", group, "--delete-all-internal-topics"))
                .contains("successful");
        try (var admin = clients.admin()) {
            assertThat(done(admin.listTopics().names())).noneMatch(name -> name.startsWith(group));
        }
    }

    private static String streamsGroups(String... options) {
        var arguments = new ArrayList<>(List.of("--bootstrap-server", BROKER.bootstrap()));
        arguments.addAll(List.of(options));
        return KafkaTool.command("org.apache.kafka.tools.streams.StreamsGroupCommand", arguments)
                .run()
                .assertSucceeded()
                .out();
    }

    private static String run(String... command) {
        var all = new ArrayList<>(List.of(command));
        all.addAll(List.of("--timeout", "60", "--bootstrap", BROKER.bootstrap()));
        return ForkedCommand.of(all).run().assertSucceeded().out();
    }

    private StreamsGroupDescription awaitStable(String group, int members) {
        try (var admin = clients.admin()) {
            return Awaitility.await("stable group with " + members + " members")
                    .atMost(Duration.ofSeconds(60))
                    .until(
                            () -> at(
                                    done(admin.describeStreamsGroups(List.of(group))
                                            .all()),
                                    group),
                            description -> description.groupState() == GroupState.STABLE
                                    && description.members().size() == members);
        }
    }

    private static int count(Collection<TaskIds> tasks) {
        return tasks.stream().mapToInt(ids -> ids.partitions().size()).sum();
    }
}
