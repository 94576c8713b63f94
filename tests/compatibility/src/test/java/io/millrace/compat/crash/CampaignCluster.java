package io.millrace.compat.crash;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.compat.Checkout;
import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Host;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowingConsumer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Brokers with TLS, logins and a bucket, and the commands that check them.
 *
 * @param folder has the bucket, and the operator's copies of the cluster key and of the client configuration
 * @param settings those of a further broker
 */
record CampaignCluster(StartedCluster brokers, Path folder, Map<String, String> settings) {
    /** Long, because the machine may be busy with other tests. */
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final int NO_RESPONSE = 3;
    private static final String NAME = "ClusterFaultsIT";
    private static final String CLIENT_CONFIG = "client.properties";

    static CampaignCluster start(List<Host> hosts, Path folder, String durability) throws IOException {
        var settings = new HashMap<>(Map.of(
                "listener.security.protocol.map", "PLAINTEXT:SASL_SSL",
                "group.initial.rebalance.delay.ms", "0",
                "durability", durability,
                "auto.repair.delay.ms", "3000",
                "log.verify.interval.ms", "5000",
                "log.retention.check.interval.ms", "2000",
                "remote.storage.url", "file://" + Files.createDirectory(folder.resolve("bucket")),
                "remote.log.manager.task.interval.ms", "1000",
                "remote.storage.restore.point.interval.ms", "8000",
                "remote.storage.delete.delay.ms", "30000"));
        // On a busy machine, a broker that has just started needs seconds to encrypt a larger response.
        settings.put("replica.fetch.max.bytes", "131072");
        // With 50 partitions each, most random files would belong to empty logs.
        settings.putAll(Map.of("offsets.topic.num.partitions", "3", "transaction.state.log.num.partitions", "3"));
        var brokers = StartedCluster.start(NAME, hosts.subList(0, 1), settings);
        try {
            var cluster = new CampaignCluster(brokers, folder, settings);
            Path data = new BrokerDisk(brokers.broker(0)).data();
            brokers.logIn(Files.copy(data.resolve(CLIENT_CONFIG), folder.resolve(CLIENT_CONFIG)));
            String key =
                    Files.copy(data.resolve("meta/cluster.key"), cluster.key()).toString();
            settings.put("join.key.file", key);
            brokers.broker(0).set("join.key.file", key);
            hosts.stream().skip(1).forEach(cluster::addBroker);
            ClusterMetadata.awaitThreeVoters(brokers.clients());
            return cluster;
        } catch (IOException | RuntimeException | Error e) {
            brokers.killIfAlive();
            throw e;
        }
    }

    static ConditionFactory await(String condition) {
        return Awaitility.await(condition).atMost(TIMEOUT).pollInSameThread();
    }

    void addBroker(Host host) {
        brokers.addBroker(NAME, host, settings);
    }

    Path key() {
        return folder.resolve("join.key");
    }

    Path bucket() {
        return folder.resolve("bucket");
    }

    /** Runs {@code cluster verify}, and repeats it while a broker does not answer. */
    void verify() {
        String config = folder.resolve(CLIENT_CONFIG).toString();
        await("a check of all brokers")
                .until(
                        () -> millrace(
                                "cluster",
                                "verify",
                                "--wait",
                                "240",
                                "--timeout",
                                "120",
                                "--bootstrap",
                                brokers.bootstrap(),
                                "--client-config",
                                config),
                        result -> result.exitCode() != NO_RESPONSE
                                && !result.err().contains("not checked completely"))
                .assertSucceeded();
    }

    /** Waits for a complete restore point that was taken after this time, and returns its number. */
    long awaitRestorePoint(long timeMs) {
        return await("a complete restore point")
                .until(
                        () -> new ObjectMapper()
                                .readTree(millrace("restore", "file://" + bucket(), "--list", "--json")
                                        .assertSucceeded()
                                        .out())
                                .get("points")
                                .valueStream()
                                .filter(point -> point.get("complete").asBoolean()
                                        && point.get("timeMs").asLong() > timeMs)
                                .mapToLong(point -> point.get("point").asLong())
                                .max()
                                .orElse(-1),
                        number -> number >= 0);
    }

    /** Runs {@code restore --verify} into a new broker, and passes its clients to a check. */
    void restore(long point, ThrowingConsumer<JavaClients> check) {
        String url = "file://" + bucket();
        try (var target = StartedBroker.start(NAME + "-restored", Map.of("remote.storage.url", url))) {
            millrace(
                            "restore",
                            url,
                            "--verify",
                            "--point",
                            Long.toString(point),
                            "--timeout",
                            "120",
                            "--bootstrap",
                            target.bootstrap())
                    .assertSucceeded();
            check.accept(new JavaClients(target.bootstrap()));
        }
    }

    private static ForkedCommand.Result millrace(String... arguments) {
        var command =
                new ArrayList<>(List.of(Checkout.root().resolve("millrace").toString()));
        command.addAll(List.of(arguments));
        return ForkedCommand.of(command).timeout(TIMEOUT.multipliedBy(2)).run();
    }
}
