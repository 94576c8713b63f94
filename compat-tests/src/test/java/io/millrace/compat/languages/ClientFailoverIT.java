package io.millrace.compat.languages;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.opentest4j.TestAbortedException;

/**
 * Consumers of every client library, each in its own group, while the three brokers of a cluster are killed or restarted in turn. Each
 * broker leads some of the partitions and coordinates some of the groups.
 *
 * <p>@platformatic/kafka is not included, because its stream may end when a broker stops, also with Apache Kafka (docs/reliability.md).
 */
@Timeout(value = 12, unit = TimeUnit.MINUTES)
@ResourceLock(StartedCluster.UNDER_LOAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClientFailoverIT {
    private static final int PARTITIONS = 3;
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(200);

    private StartedCluster cluster;
    private final List<RunningConsumer> consumers = new ArrayList<>();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();

    @BeforeAll
    void startCluster() {
        cluster = StartedCluster.start("clients", 3, Map.of());
    }

    @AfterAll
    void stopCluster() {
        cluster.close();
    }

    /** Also starts the broker that a failed test has left stopped, so that the next test finds the whole cluster. */
    @AfterEach
    void stopConsumers() {
        consumers.forEach(consumer -> consumer.stop().run());
        consumers.clear();
        failures.clear();
        cluster.brokers().stream().filter(broker -> !broker.isAlive()).forEach(StartedBroker::startAgain);
    }

    /** A client that consumes the topic, what it has read so far, and how to stop it. */
    private record RunningConsumer(String name, Supplier<List<String>> read, Runnable stop) {}

    @Test
    void allClientsContinueAfterKillOfEachBroker() {
        String topic = cluster.createTopic("kills", PARTITIONS, Map.of("min.insync.replicas", "2"));
        startConsumers(topic);
        try (KafkaProducer<String, String> producer = cluster.clients().producer()) {
            produce(producer, topic, "all-running");
            awaitRead("all-running");
            for (StartedBroker broker : cluster.brokers()) {
                broker.kill();
                String stem = "without-" + broker.port();
                produce(producer, topic, stem);
                awaitRead(stem);
                broker.startAgain();
                cluster.awaitInSync(topic);
                cluster.awaitInSync("__consumer_offsets");
            }
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void rollingRestartCausesNoClientErrors() {
        String topic = cluster.createTopic("restarts", PARTITIONS, Map.of("min.insync.replicas", "2"));
        startConsumers(topic);
        try (ContinuousProducer load = new ContinuousProducer(
                        cluster.clients(), cluster.createTopic("load", PARTITIONS, Map.of()), failures);
                KafkaProducer<String, String> producer = cluster.clients().producer()) {
            produce(producer, topic, "all-running");
            awaitRead("all-running"); // KafkaJS does not retry if it loses its connection while it subscribes
            for (StartedBroker broker : cluster.brokers()) {
                broker.stop();
                String stem = "stopped-" + broker.port();
                produce(producer, topic, stem);
                awaitRead(stem);
                broker.startAgain();
                cluster.awaitInSync(topic);
                cluster.awaitInSync("__consumer_offsets");
            }
            Awaitility.await().untilAsserted(() -> assertThat(load.completed()).isGreaterThan(1000));
        }
        assertThat(failures).isEmpty();
    }

    private void startConsumers(String topic) {
        startJava(topic);
        startDriver("kafka_python", topic, () -> Python.requireModules("python3-kafka", "kafka"), Python::driver);
        startDriver(
                "confluent",
                topic,
                () -> Python.requireModules("python3-confluent-kafka", "confluent_kafka"),
                Python::driver);
        startDriver("kafkajs", topic, () -> Node.requirePackages(20, 0), Node::driver);
        startKcat(topic);
    }

    private void startDriver(
            String client, String topic, Runnable prerequisite, BiFunction<String, String, Driver> driver) {
        if (isInstalled(prerequisite)) {
            Driver.Member member = driver.apply(client, cluster.bootstrap())
                    .member(BrokerUnderTest.unique(client), topic, SESSION_TIMEOUT);
            consumers.add(new RunningConsumer(client, () -> readByRunning(member), member::close));
        }
    }

    private static List<String> readByRunning(Driver.Member member) {
        member.assertRunning();
        return member.read();
    }

    private static boolean isInstalled(Runnable prerequisite) {
        try {
            prerequisite.run();
            return true;
        } catch (TestAbortedException e) {
            return false;
        }
    }

    /** kcat ends when all of its connections are down, even for a moment. So the script starts it again. */
    private void startKcat(String topic) {
        if (isInstalled(() -> Prerequisite.command("kcat"))) {
            var running = ForkedCommand.of(
                            "sh",
                            "-c",
                            "until \"$@\"; do sleep 0.2; done",
                            "sh",
                            "kcat",
                            "-b",
                            cluster.bootstrap(),
                            "-G",
                            BrokerUnderTest.unique("kcat"),
                            "-q",
                            "-u",
                            "-X",
                            "auto.offset.reset=earliest",
                            topic)
                    .start();
            consumers.add(
                    new RunningConsumer("kcat", () -> running.outSoFar().lines().toList(), () -> {
                        var children = running.process().descendants().toList();
                        running.process().destroy();
                        children.forEach(ProcessHandle::destroy);
                        running.result(Duration.ofSeconds(10));
                    }));
        }
    }

    private void startJava(String topic) {
        JavaGroupMember member = new JavaGroupMember(cluster.clients(), topic, failures);
        consumers.add(new RunningConsumer("java", member::read, member::close));
    }

    private void produce(KafkaProducer<String, String> producer, String topic, String stem) {
        for (int i = 0; i < 10 * PARTITIONS; i++) {
            var _ = producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, stem + i), (metadata, failure) -> {
                if (failure != null) {
                    failures.add(failure);
                }
            });
        }
        producer.flush();
    }

    private void awaitRead(String stem) {
        List<String> values =
                IntStream.range(0, 10 * PARTITIONS).mapToObj(i -> stem + i).toList();
        for (RunningConsumer consumer : consumers) {
            try {
                Awaitility.await(consumer.name() + " reads " + stem)
                        .atMost(TIMEOUT)
                        .pollInterval(Duration.ofMillis(50))
                        .until(() -> {
                            assertThat(failures).isEmpty();
                            return consumer.read().get().containsAll(values);
                        });
            } catch (ConditionTimeoutException e) {
                throw new AssertionError(e.getMessage() + "\n" + cluster.recentLogs(), e);
            }
        }
    }
}
