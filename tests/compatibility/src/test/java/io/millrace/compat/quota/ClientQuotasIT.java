package io.millrace.compat.quota;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import io.millrace.compat.KafkaTool;
import io.millrace.compat.RawConnection;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Clients of a user with a password, limited by each of Kafka's quotas. Clients may use ten seconds of a quota at once,
 * so each test exceeds that.
 */
final class ClientQuotasIT {
    private static final String USER = "admin";
    private static final String CLIENT = "app";
    private static final double UNREACHED = 1e9;
    private static final int KB = 1000;

    @RegisterExtension
    static final BrokerUnderTest BROKER =
            BrokerUnderTest.with(Map.of("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT"));

    private static final Map<String, Object> LOGIN = new HashMap<>();
    private String topic = "";

    @BeforeAll
    static void readLogin() throws IOException {
        Properties login = new Properties();
        try (var text = Files.newBufferedReader(loginFile())) {
            login.load(text);
        }
        login.forEach((key, value) -> LOGIN.put(key.toString(), value));
    }

    @BeforeEach
    void createTopic() {
        topic = BrokerUnderTest.unique("limited");
        try (Admin admin = Admin.create(LOGIN)) {
            done(admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all());
        }
    }

    private static Path loginFile() {
        return BROKER.broker().home().resolve("data/client.properties");
    }

    @AfterEach
    void removeQuotas() {
        try (Admin admin = Admin.create(LOGIN)) {
            done(admin.describeClientQuotas(ClientQuotaFilter.all()).entities())
                    .forEach((entity, quotas) -> quotas.keySet().forEach(key -> set(admin, entity, key, null)));
        }
    }

    @Test
    void producerAndConsumerKeepToTheirByteRates() throws Exception {
        int rate = 50 * KB;
        int excessSeconds = 3;
        try (Admin admin = Admin.create(LOGIN);
                KafkaProducer<String, String> producer = producer(CLIENT)) {
            assertThat(throttledBySending(producer, rate)).isFalse();
            set(admin, user(USER), "producer_byte_rate", (double) rate);
            set(admin, user(USER), "consumer_byte_rate", (double) rate);

            long began = System.nanoTime();
            // One record exceeds the quota, however slow the client is. The next one has to wait.
            send(producer, (10 + excessSeconds) * rate);
            send(producer, rate);
            assertThat(secondsSince(began)).isGreaterThan(excessSeconds - 0.5);
            assertThat(metric(producer.metrics(), "produce-throttle-time-max")).isPositive();
        }
        try (var consumer = new JavaClients(BROKER.bootstrap())
                .consumer(with(Map.of("group.id", topic, "client.id", CLIENT, "fetch.max.bytes", rate)))) {
            consumer.subscribe(List.of(topic));
            long began = System.nanoTime();
            JavaClients.poll(consumer, 3);
            assertThat(secondsSince(began)).isGreaterThan(excessSeconds - 0.5);
            assertThat(metric(consumer.metrics(), "fetch-throttle-time-max")).isPositive();
        }
    }

    /** From the lowest precedence to the highest, so that each quota replaces the one before. */
    @Test
    void quotaOfTheHighestPrecedenceApplies() {
        List<ClientQuotaEntity> levels = List.of(
                entity(ClientQuotaEntity.CLIENT_ID, null),
                entity(ClientQuotaEntity.CLIENT_ID, CLIENT),
                user(null),
                userAndClient(null, null),
                userAndClient(null, CLIENT),
                user(USER),
                userAndClient(USER, null),
                userAndClient(USER, CLIENT));
        try (Admin admin = Admin.create(LOGIN)) {
            boolean throttled = true;
            for (ClientQuotaEntity level : levels) {
                set(admin, level, "producer_byte_rate", throttled ? 100.0 : UNREACHED);
                awaitThrottled(CLIENT, throttled);
                throttled = !throttled;
            }
            set(admin, userAndClient(USER, CLIENT), "producer_byte_rate", null);
            awaitThrottled(CLIENT, true);
            awaitThrottled("other", true);
            set(admin, userAndClient(USER, null), "producer_byte_rate", null);
            awaitThrottled(CLIENT, false);
        }
    }

    @Test
    void slowsDownClientWhoseRequestsTakeTooMuchTime() {
        try (Admin admin = Admin.create(LOGIN);
                KafkaProducer<String, String> producer = producer(CLIENT)) {
            set(admin, userAndClient(USER, CLIENT), "request_percentage", 0.001);
            await().atMost(JavaClients.LIMIT).until(() -> throttledBySending(producer, 1));
        }
    }

    @Test
    void refusesTopicsAboveTheQuotaOfPartitionChanges() {
        try (Admin admin = Admin.create(LOGIN)) {
            set(admin, user(USER), "controller_mutation_rate", 1.0);
            create(admin, 60);
            assertThatThrownBy(() -> create(admin, 1))
                    .isInstanceOfSatisfying(
                            ThrottlingQuotaExceededException.class,
                            e -> assertThat(e.throttleTimeMs()).isBetween(1000, 60_000));
        }
        try (Admin admin = Admin.create(LOGIN)) {
            set(admin, user(USER), "controller_mutation_rate", null);
            create(admin, 1);
        }
    }

    private static void create(Admin admin, int partitions) {
        NewTopic created = new NewTopic(BrokerUnderTest.unique("quota"), partitions, (short) 1);
        done(admin.createTopics(List.of(created), new CreateTopicsOptions().retryOnQuotaViolation(false))
                .all());
    }

    @Test
    void closesConnectionsOfAnAddressThatConnectsTooOften() throws IOException {
        try (Admin admin = Admin.create(LOGIN)) {
            set(admin, entity(ClientQuotaEntity.IP, "127.0.0.1"), "connection_creation_rate", 1.0);
            double closed = metric(admin.metrics(), "connection-close-total");
            assertThat(answersNewConnection()).isTrue();

            await("a refused connection").pollInterval(Duration.ofMillis(1)).until(() -> !answersNewConnection());

            set(admin, entity(ClientQuotaEntity.IP, "127.0.0.1"), "connection_creation_rate", null);
            assertThat(metric(admin.metrics(), "connection-close-total"))
                    .as("closed connections of an earlier client")
                    .isEqualTo(closed);
            awaitThrottled(CLIENT, false);
        }
    }

    private static boolean answersNewConnection() throws IOException {
        try (var connection = new RawConnection(BROKER.broker().port())) {
            connection.send(ApiKeys.API_VERSIONS, (short) 0, new ApiVersionsRequestData());
            return true;
        } catch (EOFException | SocketException closed) {
            return false;
        }
    }

    @Test
    void kafkaConfigsSetsAndShowsQuotas() {
        List<String> clients = List.of(
                "--entity-type", "users", "--entity-name", "ann", "--entity-type", "clients", "--entity-default");
        configs(clients, "--alter", "--add-config", "consumer_byte_rate=3000,request_percentage=50.5");
        assertThat(configs(clients, "--describe"))
                .contains("user-principal 'ann', the default client-id are ")
                .contains("consumer_byte_rate=3000.0")
                .contains("request_percentage=50.5");

        List<String> addresses = List.of("--entity-type", "ips", "--entity-default");
        configs(addresses, "--alter", "--add-config", "connection_creation_rate=500");
        assertThat(configs(addresses, "--describe")).contains("connection_creation_rate=500.0");
    }

    private static String configs(List<String> entity, String... options) {
        List<String> command = new ArrayList<>(List.of(
                "--bootstrap-server",
                BROKER.bootstrap(),
                "--command-config",
                loginFile().toString()));
        command.addAll(entity);
        command.addAll(List.of(options));
        return KafkaTool.command("org.apache.kafka.tools.ConfigCommand", command)
                .run()
                .assertSucceeded()
                .out();
    }

    /** A producer obeys the throttle time that it was told, so each attempt needs a new one. */
    private void awaitThrottled(String clientId, boolean throttled) {
        await("throttled: " + throttled)
                .atMost(JavaClients.LIMIT)
                .ignoreExceptions()
                .until(() -> {
                    KafkaProducer<String, String> producer = producer(clientId);
                    try {
                        return throttledBySending(producer, 5 * KB) == throttled;
                    } finally {
                        producer.close(Duration.ZERO);
                    }
                });
    }

    private boolean throttledBySending(KafkaProducer<String, String> producer, int bytes)
            throws ExecutionException, InterruptedException {
        send(producer, bytes);
        return metric(producer.metrics(), "produce-throttle-time-max") > 0;
    }

    private void send(KafkaProducer<String, String> producer, int bytes)
            throws ExecutionException, InterruptedException {
        var _ = producer.send(new ProducerRecord<>(topic, "x".repeat(bytes))).get();
    }

    private static KafkaProducer<String, String> producer(String clientId) {
        return new JavaClients(BROKER.bootstrap()).producer(with(Map.of("client.id", clientId)));
    }

    private static Map<String, Object> with(Map<String, Object> config) {
        Map<String, Object> all = new HashMap<>(LOGIN);
        all.putAll(config);
        return all;
    }

    private static double metric(Map<MetricName, ? extends Metric> metrics, String name) {
        return metrics.entrySet().stream()
                .filter(metric -> metric.getKey().name().equals(name))
                .mapToDouble(metric -> (double) metric.getValue().metricValue())
                .max()
                .orElseThrow();
    }

    private static double secondsSince(long began) {
        return (System.nanoTime() - began) / 1e9;
    }

    /** @param value null removes the quota */
    private static void set(Admin admin, ClientQuotaEntity entity, String key, @Nullable Double value) {
        var operation = new ClientQuotaAlteration.Op(key, value);
        done(admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(operation))))
                .all());
    }

    private static ClientQuotaEntity user(@Nullable String name) {
        return entity(ClientQuotaEntity.USER, name);
    }

    private static ClientQuotaEntity entity(String type, @Nullable String name) {
        Map<String, @Nullable String> names = new HashMap<>();
        names.put(type, name);
        return new ClientQuotaEntity(names);
    }

    private static ClientQuotaEntity userAndClient(@Nullable String user, @Nullable String clientId) {
        Map<String, @Nullable String> names = new HashMap<>();
        names.put(ClientQuotaEntity.USER, user);
        names.put(ClientQuotaEntity.CLIENT_ID, clientId);
        return new ClientQuotaEntity(names);
    }
}
