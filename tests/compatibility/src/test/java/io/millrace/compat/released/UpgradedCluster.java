package io.millrace.compat.released;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.compat.Checkout;
import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Host;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.tls.Certificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;

/** Three brokers that start with a released program, and the steps of their upgrade to the program under test. */
final class UpgradedCluster implements AutoCloseable {
    static final Path NEW = Checkout.root().resolve("millrace");
    static final Duration LIMIT = Duration.ofMinutes(3);

    private static final String FEATURE = "millrace.version";

    private final StartedCluster cluster;
    /** The options with which commands log in. */
    private final List<String> login;

    private UpgradedCluster(StartedCluster cluster, List<String> login) {
        this.cluster = cluster;
        this.login = login;
    }

    /** Returns the launcher of the previous release, or skips the test. */
    static Path previousRelease() {
        Path launcher = Checkout.root().resolve("target/previous-release/bin/millrace");
        // Not a Prerequisite: a strict run in a shallow clone has no way to get it.
        assumeTrue(
                Files.exists(launcher),
                "skipped: the old release is not built. Run tests/check/scripts/previous-release");
        return launcher;
    }

    static UpgradedCluster withoutLogins(Path program, Map<String, String> settings) {
        return new UpgradedCluster(StartedCluster.start("upgraded", 3, settingsOf(program, settings)), List.of());
    }

    /** Starts brokers with SASL_SSL. Clients and commands log in as {@code admin}. */
    static UpgradedCluster withTls(Path program, Certificate certificate, Map<String, String> settings)
            throws IOException {
        return withTls("upgraded-with-tls", program, certificate, Host.LOCAL, settings);
    }

    /** @param lastHost that of broker 2 */
    static UpgradedCluster withTls(
            String name, Path program, Certificate certificate, Host lastHost, Map<String, String> settings)
            throws IOException {
        Map<String, String> all = settingsOf(program, settings);
        all.putAll(Map.of(
                "listener.security.protocol.map", "PLAINTEXT:SASL_SSL",
                "ssl.keystore.location", certificate.pem().toString(),
                "transaction.state.log.num.partitions", "3"));
        StartedCluster cluster = StartedCluster.start(name, 1, all);
        try {
            Path data = cluster.broker(0).home().resolve("data");
            all.put("join.key.file", data.resolve("meta/cluster.key").toString());
            cluster.addBroker(name, all);
            cluster.addBroker(name, lastHost, all);
            Path clientConfig = data.resolve("client.properties");
            cluster.logIn(clientConfig);
            ClusterMetadata.awaitThreeVoters(cluster.clients());
            return new UpgradedCluster(cluster, List.of("--client-config", clientConfig.toString()));
        } catch (IOException | RuntimeException | Error e) {
            cluster.killIfAlive();
            throw e;
        }
    }

    private static Map<String, String> settingsOf(Path program, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(Map.of("launcher", program.toString(), "offsets.topic.num.partitions", "3"));
        return all;
    }

    List<StartedBroker> brokers() {
        return cluster.brokers();
    }

    /** Returns the options with which a command of another cluster reads this one. */
    String asSource() {
        return "--from " + cluster.bootstrap() + (login.isEmpty() ? "" : " --from-config " + login.getLast());
    }

    JavaClients clients() {
        return cluster.clients();
    }

    /**
     * Restarts a broker with the new program. The load has to make progress while the broker is down, and when it is back.
     *
     * @param program the one whose command waits until the broker is safe to stop
     */
    void upgradeBroker(int id, Path program, OrderedLoad load) throws ExecutionException, InterruptedException {
        run(program, "cluster safe-to-stop " + id + " --wait");
        restartWithNewProgram(id, load);
        awaitAllInSync();
        load.awaitProgress();
    }

    void restartWithNewProgram(int id, OrderedLoad load) throws ExecutionException, InterruptedException {
        StartedBroker broker = cluster.broker(id);
        broker.stop();
        broker.expectFailuresSince(0); // what a released program logs cannot be changed
        load.awaitProgress();
        broker.set("launcher", NEW.toString());
        broker.startAgain();
    }

    void awaitAllInSync() {
        cluster.awaitAllInSync();
    }

    void raiseFeatureLevel() {
        try (Admin admin = clients().admin()) {
            await().atMost(LIMIT).untilAsserted(() -> {
                run(NEW, "cluster upgrade --execute");
                var features = done(admin.describeFeatures().featureMetadata());
                assertThat(at(features.finalizedFeatures(), FEATURE).maxVersionLevel())
                        .isEqualTo(at(features.supportedFeatures(), FEATURE).maxVersion());
            });
        }
    }

    /** Repeats a report, which lacks the rows of a broker that answers late. */
    void awaitOutput(Path program, String arguments, String... expected) {
        await(arguments)
                .atMost(LIMIT)
                .untilAsserted(() -> assertThat(run(program, arguments)).contains(expected));
    }

    /**
     * Returns the output of a successful command. In a cluster without logins, all brokers have then applied its changes.
     *
     * @param arguments separated by spaces
     */
    String run(Path program, String arguments) {
        return run(command(program, arguments.split(" ", -1)));
    }

    /** As {@link #run(Path, String)}, for a {@link #command}. */
    String run(ForkedCommand command) {
        String output = command.run().assertSucceeded().out();
        if (login.isEmpty()) {
            cluster.awaitMetadata();
        }
        return output;
    }

    ForkedCommand command(Path program, String... arguments) {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--timeout", "60", "--bootstrap", cluster.bootstrap()));
        command.addAll(login);
        return ForkedCommand.of(command);
    }

    @Override
    public void close() {
        cluster.killIfAlive();
        cluster.close();
    }
}
