package io.millrace.compat.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.compat.ApacheKafkaAnswers;
import io.millrace.compat.Checkout;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/** Runs every scenario at every version of its API key against the broker under test, and compares with {@link ApacheKafkaAnswers}. */
@TestInstance(Lifecycle.PER_CLASS)
final class OracleComparisonIT {
    /** Runs only the scenarios of API keys whose names contain this, for example {@code -Dcompat.keys=Share}. */
    private static final String ONLY = System.getProperty("compat.keys", "");

    private static final Map<String, String> SETTINGS = Map.ofEntries(
            Map.entry("group.initial.rebalance.delay.ms", "0"),
            Map.entry("group.consumer.assignment.interval.ms", "0"),
            Map.entry("group.consumer.assignor.offload.enable", "false"),
            Map.entry("group.share.assignment.interval.ms", "0"),
            Map.entry("group.share.assignor.offload.enable", "false"),
            Map.entry("group.share.min.record.lock.duration.ms", ShareSequence.SHORT_LOCK_MS),
            Map.entry("group.share.max.record.lock.duration.ms", ShareSequence.LONG_LOCK_MS),
            Map.entry("offsets.topic.num.partitions", "4"),
            Map.entry("offsets.commit.timeout.ms", "60000"),
            Map.entry("share.coordinator.state.topic.num.partitions", "4"),
            Map.entry("share.coordinator.write.timeout.ms", "60000"),
            Map.entry("group.min.session.timeout.ms", "1000"),
            Map.entry("log.retention.ms", "-1"),
            Map.entry("transaction.state.log.num.partitions", "4"),
            Map.entry("transaction.abort.timed.out.transaction.cleanup.interval.ms", "100"),
            Map.entry("group.streams.initial.rebalance.delay.ms", "0"),
            Map.entry("group.streams.assignment.interval.ms", "0"),
            Map.entry("group.streams.assignor.offload.enable", "false"));

    private final ApacheKafkaAnswers<StartedBroker> kafka;
    private final StartedBroker broker;

    /** Runs scenarios on Apache Kafka while the test's thread runs them on the broker under test. */
    private final ExecutorService oracleThread = Executors.newSingleThreadExecutor();

    OracleComparisonIT() throws Exception {
        kafka = new ApacheKafkaAnswers<>(
                "scenarios", () -> withCoordinators(StartedBroker.startOracleInMemory("oracle", SETTINGS)));
        broker = withCoordinators(StartedBroker.start("compared", SETTINGS));
    }

    private static StartedBroker withCoordinators(StartedBroker broker) throws IOException {
        awaitGroupCoordinators(broker);
        awaitTransactionCoordinators(broker);
        return broker;
    }

    /**
     * Waits for the group coordinators, which the first request creates, so that no scenario gets an error from them.
     */
    private static void awaitGroupCoordinators(StartedBroker broker) throws IOException {
        var any = Scenario.of(ApiKeys.FIND_COORDINATOR, "warm-up", e -> {});
        var names =
                Stream.iterate(0, i -> i + 1).limit(20).map(i -> "warm-up-" + i).toList();
        try (var exchange = new Exchange(any, (short) 6, broker.port(), new HashMap<>())) {
            exchange.sendUntil(
                    ApiKeys.FIND_COORDINATOR,
                    new FindCoordinatorRequestData().setCoordinatorKeys(names),
                    FindCoordinatorResponseData.class,
                    r -> r.coordinators().stream().allMatch(c -> c.errorCode() == 0));
            var groups = names.stream()
                    .map(n -> new OffsetFetchRequestData.OffsetFetchRequestGroup()
                            .setGroupId(n)
                            .setTopics(null))
                    .toList();
            exchange.sendUntil(
                    ApiKeys.OFFSET_FETCH,
                    new OffsetFetchRequestData().setGroups(groups),
                    OffsetFetchResponseData.class,
                    r -> r.groups().stream().allMatch(g -> g.errorCode() == 0));
        }
    }

    /** As {@link #awaitGroupCoordinators}, for the transaction coordinators. */
    private static void awaitTransactionCoordinators(StartedBroker broker) throws IOException {
        var any = Scenario.of(ApiKeys.INIT_PRODUCER_ID, "warm-up", e -> {});
        try (var exchange = new Exchange(any, (short) 5, broker.port(), new HashMap<>())) {
            exchange.sendUntil(
                    ApiKeys.FIND_COORDINATOR,
                    new FindCoordinatorRequestData().setKeyType((byte) 1).setCoordinatorKeys(List.of("any")),
                    FindCoordinatorResponseData.class,
                    r -> r.coordinators().stream().allMatch(c -> c.errorCode() == 0));
            for (int i = 0; i < 20; i++) {
                new TransactionalClient(exchange, "t" + i).initProducerId(TransactionalClient.TIMEOUT_MS);
            }
        }
    }

    @AfterAll
    void stopBoth() throws Exception {
        oracleThread.close();
        try (broker) {
            kafka.finish();
        }
    }

    @TestFactory
    Stream<DynamicContainer> sameResponsesAsApacheKafka() {
        var byKey = new LinkedHashMap<ApiKeys, List<DynamicTest>>();
        for (var scenario : Scenarios.all()) {
            if (!scenario.key().name.contains(ONLY)) {
                continue;
            }
            byKey.computeIfAbsent(scenario.key(), k -> new java.util.ArrayList<>())
                    .add(DynamicTest.dynamicTest(scenario.toString(), () -> assertSameResponses(scenario)));
        }
        return byKey.entrySet().stream().map(e -> DynamicContainer.dynamicContainer(e.getKey().name, e.getValue()));
    }

    private void assertSameResponses(Scenario scenario) throws Exception {
        var asked = oracleThread.submit(() -> kafka.answer(scenario.toString(), live -> transcripts(scenario, live)));
        JsonNode actual = ApacheKafkaAnswers.asRecorded(transcripts(scenario, broker));
        JsonNode expected = asked.get();
        saveTranscripts(scenario, "-expected", expected);
        saveTranscripts(scenario, "", actual);
        var versionsByDifference = new LinkedHashMap<String, TreeSet<Short>>();
        for (short version = scenario.since(); version <= scenario.until(); version++) {
            String key = Short.toString(version);
            for (String difference : PermittedDifferences.between(expected.path(key), actual.path(key))) {
                versionsByDifference
                        .computeIfAbsent(difference, _ -> new TreeSet<>())
                        .add(version);
            }
        }
        var lines = versionsByDifference.entrySet().stream()
                .map(e -> "v" + e.getValue() + " response" + e.getKey())
                .toList();
        assertThat(lines).as("%s (Apache Kafka -> broker under test)", scenario).isEmpty();
    }

    private static Map<Short, JsonNode> transcripts(Scenario scenario, StartedBroker on) throws IOException {
        var all = new LinkedHashMap<Short, JsonNode>();
        var topicIds = new HashMap<String, Uuid>();
        for (short version = scenario.since(); version <= scenario.until(); version++) {
            try (var exchange = new Exchange(scenario, version, on.port(), topicIds)) {
                run(scenario, exchange);
                all.put(version, PermittedDifferences.normalize(exchange.transcript()));
            }
        }
        return all;
    }

    /** Records an exception, so that the brokers also have to agree on closed connections and unreadable responses. */
    private static void run(Scenario scenario, Exchange exchange) {
        try {
            scenario.steps().run(exchange);
        } catch (IOException e) {
            exchange.transcript().addObject().put("failure", e.toString());
        }
    }

    /** Saves the responses of the latest run under target/transcripts. */
    private static void saveTranscripts(Scenario scenario, String suffix, JsonNode byVersion) throws IOException {
        var folder = Files.createDirectories(
                Checkout.moduleTarget().resolve("transcripts").resolve(scenario.key().name));
        Files.writeString(folder.resolve(scenario.slug() + suffix + ".json"), byVersion.toPrettyString());
    }
}
