package io.millrace.compat.released;

import static io.millrace.compat.released.UpgradedCluster.LIMIT;
import static io.millrace.compat.released.UpgradedCluster.NEW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.MillraceWorker;
import io.millrace.compat.Person;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.provider.MockProvider;
import io.millrace.compat.provider.Okta;
import io.millrace.compat.tls.Certificate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Upgrades three brokers of the previous release with TLS, logins and single sign-on, then a worker, and then raises the feature level.
 * Meanwhile a sink copies the load to a file, and a source copies that file to a topic.
 */
@ResourceLock(StartedCluster.UNDER_LOAD)
final class SecureClusterUpgradeIT {
    private static final String SET_LIMIT = "quota set --prefix billing. partitions=2";

    private final Path old = UpgradedCluster.previousRelease();
    /** Leaves the name and the groups out of a token if its renewal does not name the scopes of the login. */
    private final MockProvider provider = new Okta();

    private final Path folder;
    private final Path sinkFile;
    private final Certificate certificate;
    private final UpgradedCluster cluster;
    private String copyTopic = "";

    SecureClusterUpgradeIT(@TempDir Path folder) throws IOException, GeneralSecurityException {
        this.folder = folder;
        sinkFile = Files.createFile(folder.resolve("copied.txt"));
        certificate = Certificate.of(folder, "broker");
        provider.start();
        cluster = UpgradedCluster.withTls(
                old,
                certificate,
                Map.of(
                        "oidc.issuer", provider.issuer(),
                        "sasl.oauthbearer.groups.claim.name", "groups",
                        "sasl.oauthbearer.sub.claim.name", "preferred_username",
                        "sasl.oauthbearer.user.prefix", "sso:"));
    }

    @AfterEach
    void stop() {
        try (provider) {
            cluster.close();
        }
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void recordsConnectorsLoginsAndAclsSurvive() throws Exception {
        createTopicsAndAcls();
        Person usedThroughout = logInWithOldProgram("used-throughout");
        Person usedAfterwards = logInWithOldProgram("used-afterwards");
        assertAclsOfGroupHold(usedThroughout);

        try (var load = new OrderedLoad(cluster.clients());
                var oldWorker = startOldWorker(load)) {
            createConnectors(load);
            awaitCopies(load);
            for (int id = 0; id < cluster.brokers().size(); id++) {
                cluster.upgradeBroker(id, NEW, load);
                awaitCopies(load);
                assertAclsOfGroupHold(usedThroughout);
            }

            oldWorker.stop();
            load.awaitProgress();
            try (var _ = new MillraceWorker(NEW, folder, workerOptions())) {
                awaitCopies(load);
                cluster.raiseFeatureLevel();
                awaitCopies(load);

                assertRenewalKeepsNameAndGroup(usedAfterwards);
                assertAclsOfGroupHold(usedAfterwards);
                assertLimitHolds(usedThroughout);
                assertAllCopied(load.stopAndVerify());
            }
        }
    }

    private void createTopicsAndAcls() {
        cluster.run(old, "topic create billing.orders --partitions 1");
        cluster.run(old, "topic create billing.audit --partitions 1");
        cluster.run(old, "acl add --principal Group:billing --role owner --prefix billing.");
        cluster.run(old, "acl add --principal Group:billing --topic billing.audit --write --deny");
    }

    /** Returns a person who runs the new program with the login that the old one has saved. */
    private Person logInWithOldProgram(String name) throws IOException {
        Path home = Files.createDirectory(folder.resolve(name));
        new Person(old, home, "")
                .logIn(
                        "-b " + cluster.clients().bootstrap() + " --issuer " + provider.issuer() + " --ca "
                                + certificate.certificate() + " --scopes openid,profile,groups,offline_access",
                        SecureClusterUpgradeIT::confirm);
        return new Person(home);
    }

    private static void confirm(String page) {
        try {
            URI.create(page).toURL().openStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void assertRenewalKeepsNameAndGroup(Person person) {
        int before = provider.renewals();
        // The second renewal uses the file that the new program has written.
        await("two renewals").atMost(LIMIT).until(() -> {
            assertThat(run(person, "whoami").assertSucceeded().out())
                    .contains("User:sso:ann@example.com\n", "Groups:   billing\n");
            return provider.renewals() >= before + 2;
        });
    }

    /** No ACL names the user, so both results come from the group in the token. */
    private static void assertAclsOfGroupHold(Person person) {
        run(person, "produce billing.orders").assertSucceeded();
        assertThat(run(person, "produce billing.audit").assertFailed().err()).containsIgnoringCase("authoriz");
    }

    /** The two topics from before the upgrade count. */
    private void assertLimitHolds(Person person) {
        String create = "topic create billing.refunds --partitions 1";
        cluster.run(NEW, SET_LIMIT);
        assertThat(run(person, create).assertFailed().err()).contains("'billing.' has the limit partitions=2");

        cluster.run(NEW, "quota set --prefix billing. partitions=3");
        run(person, create).assertSucceeded();
    }

    private static ForkedCommand.Result run(Person person, String arguments) {
        return person.millrace(arguments + " --timeout 60").input("record\n").run();
    }

    private MillraceWorker startOldWorker(OrderedLoad load) {
        copyTopic = cluster.clients().createTopic("copies", 1);
        cluster.run(cluster.command(
                old, "user", "create", "connect", "--random-password", "--write-client-config", workerLogin()));
        cluster.run(
                old,
                "acl add --user connect --all --topic __millrace_connect_* --group * --transactional-id * --topic "
                        + load.topic() + " --topic " + copyTopic);
        MillraceWorker.addFileConnectors(old, folder);
        return new MillraceWorker(old, folder, workerOptions());
    }

    private String workerLogin() {
        return folder.resolve("connect.properties").toString();
    }

    private List<String> workerOptions() {
        return List.of("--client-config", workerLogin());
    }

    private void createConnectors(OrderedLoad load) throws IOException {
        createConnector("FileStreamSink", "topics=" + load.topic());
        createConnector("FileStreamSource", "topic=" + copyTopic);
    }

    private void createConnector(String type, String topic) throws IOException {
        Path file = Files.write(
                folder.resolve(type + ".properties"),
                List.of(
                        "name=" + type,
                        "connector.class=" + type,
                        "value.converter=org.apache.kafka.connect.storage.StringConverter",
                        "file=" + sinkFile,
                        topic));
        cluster.run(cluster.command(old, "connector", "create", file.toString()));
    }

    /** Waits until both connectors have copied a record that is written after this call. */
    private void awaitCopies(OrderedLoad load) throws Exception {
        String next = Integer.toString(load.awaitProgress());
        await("a copy of record " + next)
                .atMost(LIMIT)
                .pollInterval(1, TimeUnit.SECONDS)
                .until(() -> copies().contains(next));
    }

    /** A sink may repeat records after a rebalance. A source writes in transactions, and must not. */
    private void assertAllCopied(int count) {
        List<String> written =
                IntStream.range(0, count).mapToObj(Integer::toString).toList();
        await().atMost(LIMIT).untilAsserted(() -> {
            List<String> lines = Files.readAllLines(sinkFile);
            assertThat(lines).hasSameElementsAs(written);
            assertThat(copies()).isEqualTo(lines);
        });
    }

    private List<String> copies() {
        return cluster.clients().readCommitted(copyTopic, 1).stream()
                .map(ConsumerRecord::value)
                .toList();
    }
}
