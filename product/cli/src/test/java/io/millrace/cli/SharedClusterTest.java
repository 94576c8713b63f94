package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Teams share two brokers with TLS, by groups of users and roles. Each test has its own users and names. */
@Timeout(300)
@Tag("system")
class SharedClusterTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final List<BrokerServer> BROKERS = new ArrayList<>();
    private static Path folder;
    private static InProcessCommands admin;
    private static HttpClient http;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        Map<String, String> settings = new HashMap<>(TokenLogins.brokerSettings(folder));
        settings.putAll(Map.of("listen", "SASL_SSL://127.0.0.1:0", "console.listen", "0"));
        Map<String, String> secrets = Map.of("delegation.token.secret.key", "secret");
        BROKERS.add(InProcessCommands.broker(folder.resolve("0"), secrets, settings));
        settings.putAll(Map.of(
                "join",
                InProcessCommands.address(BROKERS.getFirst()),
                "join.key.file",
                folder.resolve("0/meta/cluster.key").toString()));
        BROKERS.add(InProcessCommands.broker(folder.resolve("1"), secrets, settings));
        admin = new InProcessCommands("--timeout 60 --client-config " + folder.resolve("0/client.properties"));
        http = HttpClient.newBuilder().sslContext(trust()).build();
    }

    private static SSLContext trust() throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream authority = Files.newInputStream(folder.resolve("0/meta/ca.pem"))) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(authority));
        }
        TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
        trusted.init(store);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trusted.getTrustManagers(), null);
        return tls;
    }

    @AfterAll
    static void stop() {
        http.shutdownNow();
        BROKERS.reversed().forEach(BrokerServer::close);
    }

    private static Map<String, Object> client(Map<String, String> login, String... more) {
        Map<String, Object> all = new HashMap<>(login);
        all.putAll(Map.of(
                "bootstrap.servers",
                InProcessCommands.address(BROKERS.getFirst()),
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                folder.resolve("0/meta/ca.pem").toString()));
        for (int i = 0; i < more.length; i += 2) {
            all.put(more[i], more[i + 1]);
        }
        return all;
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static InProcessCommands newUser(String name, String options) {
        Path file = folder.resolve(name + ".properties");
        admin.run(("user create " + name + " --random-password --write-client-config " + file + ' ' + options).strip());
        return new InProcessCommands("--timeout 60 --client-config " + file);
    }

    /** Returns the status and the body. */
    private static String post(BrokerServer broker, String path, String body, String user, String... groups) {
        String token = TokenLogins.token(user, System.currentTimeMillis() + HOUR.toMillis(), List.of(groups));
        var request = HttpRequest.newBuilder(
                        URI.create(broker.registryUrl().join().orElseThrow()).resolve(path))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/json")
                .method(
                        body.isEmpty() && !path.contains("queues") ? "GET" : "POST",
                        HttpRequest.BodyPublishers.ofString(body));
        HttpResponse<String> response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
        return response.statusCode() + " " + response.body();
    }

    /** Waits until both brokers apply all earlier changes of ACLs and groups, which they apply in order. */
    private static void awaitAcls() {
        String probe = "probe-" + System.nanoTime();
        admin.run("acl add --read --user " + probe + " --topic " + probe);
        BROKERS.forEach(broker ->
                eventually(() -> assertThat(post(broker, "/v1/topics/" + probe + "/records", "", probe))
                        .startsWith("404")));
    }

    @Test
    void groupsOfATokenApplyAtEveryBrokerAndToNoOtherToken() {
        admin.run("acl add --principal Group:/red/admins --role owner --prefix red.");
        admin.run("acl add --principal Group:/contractors --topic red.orders --write --deny");
        admin.run("topic create red.orders --partitions 1");
        awaitAcls();
        String records = "/v1/topics/red.orders/records";
        String subject = "/registry/subjects/red.Order/versions";
        String schema = "{\"schema\":\"\\\"int\\\"\"}";

        for (BrokerServer broker : BROKERS) { // one of them passes each request on to the leader
            eventually(() ->
                    assertThat(post(broker, records, "1", "ann", "/red/admins")).startsWith("200"));
            eventually(() -> assertThat(post(broker, subject, schema, "ann", "/red/admins"))
                    .startsWith("200"));
            assertThat(post(broker, records + "?from=beginning", "", "ann", "/red/admins"))
                    .startsWith("200")
                    .contains("\"offset\":0");
            assertThat(post(broker, records, "1", "ann", "/red/admins", "/contractors"))
                    .startsWith("403");
            assertThat(post(broker, records, "1", "ann", "/blue/admins", "admins"))
                    .startsWith("403");
            assertThat(post(broker, subject, schema, "ann")).startsWith("403");
        }
        assertThat(
                        admin.run(
                                "acl check --user ann --token-group /red/admins --token-group /contractors --topic red.orders --write --json"))
                .contains("\"allowed\":false,\"group\":\"/contractors\"");
    }

    @Test
    void openConnectionLosesAGroupWithItsNextToken() throws Exception {
        admin.run("acl add --principal Group:leavers --role writer --prefix left.");
        admin.run("topic create left.log --partitions 1");
        awaitAcls();
        var record = new ProducerRecord<String, String>("left.log", "x");
        Duration lifetime = Duration.ofSeconds(3);
        try (var producer =
                producer(client(TokenLogins.client("lea", lifetime, "leavers"), "enable.idempotence", "false"))) {
            producer.send(record).get();

            TokenLogins.client("lea", lifetime);

            eventually(() -> assertThatThrownBy(() -> producer.send(record).get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class));
        }
    }

    @Test
    void tokenWithGroupsCannotBeExchangedForOneWithout() {
        try (Admin member = Admin.create(client(TokenLogins.client("dan", HOUR, "contractors")))) {
            assertThatThrownBy(() ->
                            member.createDelegationToken().delegationToken().get())
                    .hasCauseInstanceOf(UnsupportedByAuthenticationException.class);
        }
    }

    @Test
    void readerAndWriterSufficeForATransactionAndAreRemovedSeparately() throws Exception {
        admin.run("acl add --principal Group:shop --role reader --prefix shop. --group shop.*");
        admin.run("acl add --principal Group:shop --role writer --prefix shop.");
        admin.run("acl add --principal Group:watchers --role viewer --prefix shop.");
        admin.run("topic create shop.orders --partitions 1");
        InProcessCommands viewer = newUser("vic", "--member-of watchers");
        awaitAcls();
        Map<String, String> login = TokenLogins.client("sam", HOUR, "shop");
        var partition = new TopicPartition("shop.orders", 0);
        Map<String, Object> reading =
                client(login, "group.id", "shop.app", "auto.offset.reset", "earliest", "enable.auto.commit", "false");
        try (var producer = producer(client(login, "transactional.id", "shop.tx"));
                var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("shop.orders", "a")).get();
            consumer.subscribe(List.of("shop.orders"));
            Awaitility.await()
                    .pollInSameThread()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(1)), consumer.groupMetadata());
            producer.commitTransaction();
            assertThat(consumer.committed(Set.of(partition)))
                    .extractingByKey(partition)
                    .extracting(OffsetAndMetadata::offset)
                    .isEqualTo(1L);
        }
        BrokerServer broker = BROKERS.getFirst();
        String subject = "/registry/subjects/shop.Order/versions";
        eventually(() -> assertThat(post(broker, subject, "{\"schema\":\"\\\"int\\\"\"}", "sam", "shop"))
                .startsWith("200"));
        assertThat(viewer.run("group describe shop.app")).contains("shop.orders");
        assertThat(viewer.run("transaction describe shop.tx")).contains("Complete");
        assertThat(viewer.run("schema list")).contains("shop.Order");
        assertThat(viewer.run(ExitCode.FAILED, "consume shop.orders --until-end"))
                .contains("Not authorized");

        assertThat(admin.run("acl remove --principal Group:shop --role writer --prefix shop."))
                .contains("write on topic")
                .doesNotContain("configs");
        awaitAcls();

        try (var producer = producer(client(login, "transactional.id", "shop.tx"))) {
            assertThatThrownBy(producer::initTransactions).isInstanceOf(TransactionalIdAuthorizationException.class);
        }
        assertThat(post(broker, subject, "{\"schema\":\"\\\"long\\\"\"}", "sam", "shop"))
                .startsWith("403");
        assertThat(admin.run("acl check --principal Group:shop --role reader --prefix shop."))
                .contains("Allowed")
                .doesNotContain("Denied");
        admin.run("acl remove --principal Group:shop --role reader --prefix shop.");
        assertThat(admin.run("acl list --principal Group:shop")).startsWith("No ACLs");
    }

    @Test
    void readerOfAPrefixGetsOnlyTheGroupsThatAreNamed() {
        String grant = "acl add --principal Group:bi --role reader --prefix pay.";

        assertThat(admin.run(ExitCode.USAGE, grant)).contains("Add --group");
        assertThat(admin.run("acl list --principal Group:bi")).startsWith("No ACLs");
        assertThat(admin.run(grant + " --group bi.*"))
                .contains("read on topic pay.*", "read on group bi.*")
                .doesNotContain("group pay.");
    }

    @Test
    void refusesADenialThatWouldProtectNothing() {
        assertThat(admin.run(ExitCode.USAGE, "acl add --user ann --deny --read --topic *.salaries"))
                .contains("no wildcard");
        assertThat(admin.run(ExitCode.USAGE, "acl add --user temp-* --deny --read --topic salaries"))
                .contains("would protect nothing");
        assertThat(admin.run("acl add --user * --deny --read --topic salaries.*"))
                .contains("Added");
    }

    @Test
    void refusesNewNamesWithInvisibleCharacters(@TempDir Path files) {
        for (String command : List.of(
                "acl add --user ann --deny --read --topic salaries\u200b",
                "acl add --user ann\u00a0 --read --topic salaries",
                "user create ann\u007f --random-password --write-client-config " + files.resolve("ann"),
                "user groups ann\u200b --add pasted",
                "user groups ann --add pasted\u200b",
                "quota set --user ann\u00a0 --produce 1M")) {
            assertThat(admin.run(ExitCode.USAGE, command)).contains("has the invisible character U+");
        }
    }

    @Test
    void tokenCannotTakeTheNameOfAUserWithAPassword() throws Exception {
        for (String name : List.of("admin", "ANONYMOUS")) {
            assertThat(post(BROKERS.getFirst(), "/v1/topics/any/records", "", name))
                    .startsWith("401");
            try (Admin client = Admin.create(client(TokenLogins.client(name, HOUR)))) {
                assertThatThrownBy(() -> client.listTopics().names().get())
                        .hasMessageContaining("sasl.oauthbearer.user.prefix");
            }
        }
    }

    @Test
    void onlySuperUsersChangeAGroupOfSuperUsers() {
        InProcessCommands helper = newUser("hal", "");
        admin.run("acl add --user hal --cluster --alter");
        InProcessCommands operator = newUser("olga", "--member-of ops");
        admin.run("config set super.users=User:admin;Group:ops");
        awaitAcls();

        operator.run("topic create anything");
        assertThat(admin.run("acl check --user olga --cluster --alter"))
                .contains("members of Group:ops are super users");
        assertThat(helper.run(ExitCode.FAILED, "user groups hal --add ops")).contains("Only super users");
        assertThat(helper.run("user groups hal --add helpers --json")).contains("\"groups\":[\"helpers\"]");

        admin.run("user groups olga --remove ops");
        awaitAcls();
        operator.run(ExitCode.FAILED, "topic create nothing");
        admin.run("user delete hal");
        assertThat(admin.run("user groups")).doesNotContain("hal");
    }

    @Test
    void deadLettersWaitWhileTheirUserCouldNotCopyThem() {
        InProcessCommands tuner = newUser("tom", "");
        admin.run("acl add --user tom --role owner --prefix jobs.");
        admin.run("acl add --principal Group:workers --topic secret --group jobs.queue --read --write");
        admin.run("topic create secret --partitions 1");
        admin.run("topic create unread --partitions 1");
        admin.run("acl add --user tom --topic unread --write");
        awaitAcls();
        assertThat(tuner.run(ExitCode.FAILED, "queue create jobs.queue --topic unread"))
                .contains("is not set up");
        tuner.run("queue create jobs.queue --topic jobs.own");
        BrokerServer broker = BROKERS.getFirst();
        eventually(() -> assertThat(post(broker, "/v1/topics/secret/records", "\"salary\"", "wes", "workers"))
                .startsWith("200"));

        eventually(() -> {
            String job = post(broker, "/v1/queues/jobs.queue/receive?topic=secret&wait=5s", "", "wes", "workers");
            assertThat(job).contains("receipt");
            String receipt = job.replaceFirst("(?s).*?\"receipt\":\"([^\"]*)\".*", "$1");
            assertThat(post(broker, "/v1/queues/jobs.queue/reject?receipt=" + receipt, "", "wes", "workers"))
                    .startsWith("2");
        });

        eventually(
                () -> assertThat(admin.run("group describe jobs.queue")).contains("New ones wait. User:tom has set"));
        assertThat(tuner.run("consume dlq.jobs.queue --until-end")).doesNotContain("salary");
        assertThat(admin.run("config list --group jobs.queue"))
                .contains("dlq.jobs.queue")
                .doesNotContain("tom");

        admin.run("acl add --user tom --topic secret --read");

        eventually(() ->
                assertThat(tuner.run("consume dlq.jobs.queue --until-end")).contains("salary"));
    }
}
