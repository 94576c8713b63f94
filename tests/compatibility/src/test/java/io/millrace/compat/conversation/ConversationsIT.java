package io.millrace.compat.conversation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.ApacheKafkaAnswers;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/**
 * Holds generated conversations with the broker under test, and compares them with {@link ApacheKafkaAnswers}. The recording has twenty
 * seeds. Others need a running Apache Kafka: {@code -Dcompat.kafka=live -Dcompat.seed=FIRST -Dcompat.conversations=COUNT}.
 */
@TestInstance(Lifecycle.PER_CLASS)
final class ConversationsIT {
    private static final int RECORDED_SEEDS = 20;

    /** The recorded seeds include producers with acks=0 that close while they are throttled, or have many requests in the socket. */
    private static final long FIRST_SEED = Long.getLong("compat.seed", 21);

    private static final int SEEDS = Integer.getInteger("compat.conversations", RECORDED_SEEDS);

    private static final Duration SHORT_WAIT = Duration.ofMillis(150);

    /** A recording cannot be asked again, so it must not take a slow answer for a wait. */
    private static final Duration KAFKA_SHORT_WAIT = ApacheKafkaAnswers.RECORDS ? Duration.ofSeconds(2) : SHORT_WAIT;

    private static final Map<String, String> SETTINGS = Map.of(
            "log.retention.ms", "-1",
            "log.segment.delete.delay.ms", "0",
            "transaction.state.log.num.partitions", "1",
            // Clients may use one second of their quota at once, instead of ten.
            "quota.window.num", "2");

    /** A broker with a client for the topics and quotas. */
    private record Side(StartedBroker broker, Duration shortWait, Admin admin) implements AutoCloseable {
        Side(StartedBroker broker, Duration shortWait) {
            this(broker, shortWait, new JavaClients(broker.bootstrap()).admin());
        }

        List<String> hold(Conversation conversation, Set<Integer> answeredAtOnce) throws IOException {
            return new Run(conversation, broker.port(), admin, new Transcript(answeredAtOnce, shortWait)).perform();
        }

        @Override
        public void close() {
            try (broker) {
                admin.close(JavaClients.LIMIT);
            }
        }
    }

    private final ApacheKafkaAnswers<Side> kafka;
    private final Side tested;

    ConversationsIT() throws Exception {
        kafka = new ApacheKafkaAnswers<>(
                "conversations", () -> new Side(StartedBroker.startOracle("oracle", SETTINGS), KAFKA_SHORT_WAIT));
        var settings = new HashMap<>(SETTINGS);
        settings.put("deleted.topic.retention.ms", "0");
        String launcher = System.getProperty("compat.launcher");
        if (launcher != null) {
            settings.put("launcher", launcher);
        }
        tested = new Side(StartedBroker.start("conversations", settings), SHORT_WAIT);
    }

    @AfterAll
    void stopBoth() throws Exception {
        try (tested) {
            kafka.finish();
        }
    }

    @TestFactory
    Stream<DynamicTest> storesRefusesAndWaitsAsApacheKafkaDoes() {
        return LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS)
                .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> compare(Conversation.of(seed))));
    }

    /** Repeats the conversation until each broker has had a minute for every request that the other one answers at once. */
    private void compare(Conversation conversation) throws IOException {
        var answeredAtOnce = new HashSet<Integer>();
        List<String> expected = new ArrayList<>();
        List<String> actual;
        do {
            expected.clear();
            kafka.answer("seed " + conversation.seed(), live -> live.hold(conversation, answeredAtOnce))
                    .forEach(line -> expected.add(line.asText()));
            answeredAtOnce.addAll(Transcript.stepsAnsweredAtOnce(expected));
            actual = new ArrayList<>(tested.hold(conversation, answeredAtOnce));
            for (int step : conversation.pollsOfOversizedBatches()) {
                Transcript.acceptEarlyAnswer(step, expected, actual);
            }
        } while (ApacheKafkaAnswers.isLive() && answeredAtOnce.addAll(Transcript.stepsAnsweredAtOnce(actual)));

        for (int i = 0; i < Math.max(expected.size(), actual.size()); i++) {
            assertThat(line(actual, i))
                    .as("%s%nLine %d, where Apache Kafka's is expected", conversation, i)
                    .isEqualTo(line(expected, i));
        }
    }

    private static String line(List<String> lines, int index) {
        return index < lines.size() ? lines.get(index) : "(nothing)";
    }
}
