package io.millrace.compat.standby;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.compat.Checkout;
import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;

/** One of the two clusters, with the commands of its operator. */
record Region(StartedCluster cluster, Optional<Path> login) implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(3);

    private static final Map<String, String> SETTINGS = Map.of(
            "offsets.topic.num.partitions",
            "2",
            "transaction.state.log.num.partitions",
            "2",
            "group.initial.rebalance.delay.ms",
            "0");

    static Region single(String name) {
        return single(name, Map.of());
    }

    static Region single(String name, Map<String, String> further) {
        Map<String, String> settings = new HashMap<>(SETTINGS);
        settings.putAll(further);
        return new Region(StartedCluster.start(name, 1, settings), Optional.empty());
    }

    /** Starts three brokers with TLS and logins. */
    static Region secured(String name) throws IOException {
        Map<String, String> settings = new HashMap<>(SETTINGS);
        settings.put("listener.security.protocol.map", "PLAINTEXT:SASL_SSL");
        var cluster = StartedCluster.start(name, 1, settings);
        try {
            Path data = cluster.broker(0).home().resolve("data");
            cluster.logIn(data.resolve("client.properties"));
            settings.put("join.key.file", data.resolve("meta/cluster.key").toString());
            cluster.addBroker(name, settings);
            cluster.addBroker(name, settings);
            ClusterMetadata.awaitThreeVoters(cluster.clients());
            return new Region(cluster, Optional.of(data.resolve("client.properties")));
        } catch (IOException | RuntimeException | Error e) {
            cluster.killIfAlive();
            throw e;
        }
    }

    JavaClients clients() {
        return cluster.clients();
    }

    ForkedCommand.Result millrace(String... arguments) {
        List<String> command =
                new ArrayList<>(List.of(Checkout.root().resolve("millrace").toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--timeout", "60", "--bootstrap", cluster.bootstrap()));
        login.ifPresent(file -> command.addAll(List.of("--client-config", file.toString())));
        return ForkedCommand.of(command).timeout(LIMIT).run();
    }

    void write(String topic, List<String> values) {
        try (var producer = clients().producer()) {
            values.forEach(value -> assertThat(producer.send(new ProducerRecord<>(topic, value)))
                    .succeedsWithin(LIMIT));
        }
    }

    List<String> read(String topic) {
        return clients().readAll(topic, 1).stream().map(ConsumerRecord::value).toList();
    }

    ForkedCommand.Result follow(Region primary, String... options) {
        return createLink(primary, options).assertSucceeded();
    }

    ForkedCommand.Result createLink(Region primary, String... options) {
        List<String> arguments = new ArrayList<>(List.of("standby", "create", "--from", primary.cluster.bootstrap()));
        primary.login.ifPresent(file -> arguments.addAll(List.of("--from-config", file.toString())));
        arguments.addAll(List.of(options));
        return millrace(arguments.toArray(String[]::new));
    }

    JsonNode status() {
        ForkedCommand.Result result = millrace("standby", "status", "--json");
        try {
            return new JsonMapper().readTree(result.out());
        } catch (IOException e) {
            throw new AssertionError(result.describe(), e);
        }
    }

    /** Waits until the text of the status has all these parts. */
    void awaitStatus(String... parts) {
        Awaitility.await()
                .atMost(LIMIT)
                .pollInSameThread()
                .untilAsserted(
                        () -> assertThat(millrace("standby", "status").out()).contains(parts));
    }

    /** Waits until a forced promotion would keep all that the primary has acknowledged so far. */
    void awaitCut() {
        long startNanos = System.nanoTime();
        Awaitility.await().atMost(LIMIT).pollInSameThread().untilAsserted(() -> {
            long waitedMs = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
            JsonNode status = status();
            assertThat(status.path("lagMs").asLong(Long.MAX_VALUE))
                    .as("%s", status)
                    .isLessThan(waitedMs);
            assertThat(status.findValuesAsText("state")).as("%s", status).containsOnly("following");
        });
    }

    /** Adds two brokers to a single primary and kills broker 2, whose offline partition holds up all cuts. */
    void holdUpCuts(Region primary, String name, Map<String, String> settings) {
        primary.cluster.addBroker(name, settings);
        primary.cluster.addBroker(name, settings);
        ClusterMetadata.awaitThreeVoters(primary.clients());
        try (Admin admin = primary.clients().admin()) {
            JavaClients.done(admin.createTopics(List.of(new NewTopic("offline", Map.of(0, List.of(2)))))
                    .all());
        }
        primary.write("offline", List.of("a"));
        awaitCut();
        primary.cluster.broker(2).kill();
        awaitStatus("the offsets of groups wait for a partition");
    }

    /** Creates a user who may read the topic {@code orders}. */
    void grant(String user) {
        try (Admin admin = clients().admin()) {
            JavaClients.done(admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                            new AccessControlEntry("User:" + user, "*", AclOperation.READ, AclPermissionType.ALLOW))))
                    .all());
            JavaClients.done(admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            user, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096), "word")))
                    .all());
        }
    }

    /** Waits until exactly these users have a password and an ACL. */
    void awaitUsers(String... users) {
        try (Admin admin = clients().admin()) {
            Awaitility.await().atMost(LIMIT).untilAsserted(() -> {
                assertThat(JavaClients.done(admin.describeUserScramCredentials().users()))
                        .containsExactlyInAnyOrder(users);
                assertThat(JavaClients.done(
                                admin.describeAcls(AclBindingFilter.ANY).values()))
                        .extracting(acl -> acl.entry().principal().replace("User:", ""))
                        .containsExactlyInAnyOrder(users);
            });
        }
    }

    String refusalToFollow(Region other) {
        return millrace("standby", "create", "--from", other.cluster().bootstrap(), "--rewind")
                .assertFailed()
                .err();
    }

    void kill() {
        cluster.brokers().stream().filter(StartedBroker::isAlive).forEach(StartedBroker::kill);
    }

    void startAgain() {
        cluster.brokers().forEach(StartedBroker::launch);
        cluster.brokers().forEach(StartedBroker::awaitReady);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
