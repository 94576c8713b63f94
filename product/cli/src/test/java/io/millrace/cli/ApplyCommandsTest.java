package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs {@code export} and {@code apply} against a broker with logins. Each test has names of its own. */
@Tag("system")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ApplyCommandsTest {
    private static final String UNCHANGED = "The cluster matches the files. Nothing to change.\n";

    private Path files;
    private BrokerServer broker;
    private InProcessCommands root;
    private InProcessCommands ann;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        files = directory;
        broker = InProcessCommands.broker(
                files.resolve("data"),
                Map.of(
                        "listen", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                        "super.users", "User:ANONYMOUS",
                        "cluster.name", "staging"));
        root = new InProcessCommands("--timeout 60 --bootstrap " + address("PLAINTEXT"));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address("PLAINTEXT")))) {
            var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
            admin.alterUserScramCredentials(
                            List.of(new UserScramCredentialUpsertion("ann", credential, "ann-password")))
                    .all()
                    .get();
        }
        ann = login("ann", "ann-password");
    }

    private InProcessCommands login(String user, String password) throws IOException {
        return new InProcessCommands("--timeout 60 --client-config "
                + file("""
                bootstrap.servers=%s
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=SCRAM-SHA-256
                sasl.jaas.config=%s required username="%s" password="%s";
                """.formatted(address("SASL_PLAINTEXT"), ScramLoginModule.class.getName(), user, password)));
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    private String address(String listener) {
        return "127.0.0.1:"
                + Objects.requireNonNull(broker.addresses().get(listener)).getPort();
    }

    private String file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(files, "file", ".yaml"), text)
                .toString();
    }

    @Test
    void neitherASecondApplyNorAnExportChangesAnything() throws IOException {
        String file = file("""
                cluster: staging
                prefixes: [a., dlq.a.]
                topics:
                  no: {partitions: 2}
                  a.jobs: {config: {retention.ms: 7d, segment.bytes: 10M}}
                  a.app-store-changelog:
                queues:
                  a.workers: {topic: a.jobs, attempts: 5, lock: 1m}
                acls:
                  - {principal: Group:a.team, role: reader, prefix: a., group: a.*}
                userGroups:
                  a.team: [bob]
                quotas:
                  - {user: a.user, defaultClientId: true, produce: 10M}
                schemas:
                  a.first:
                    compatibility: full
                    schema: '["null", "Id"]'
                    references: [{name: Id, subject: a.id, version: 1}]
                  a.id: {schema: '{"type": "fixed", "name": "Id", "size": 16}'}
                """);
        assertThat(root.run(ExitCode.CHANGES_PENDING, "apply --dry-run", file))
                .contains("planned create topic no: partitions=2");
        assertThat(root.run("topic list")).doesNotContain("a.jobs");

        assertThat(root.run("apply", file))
                .contains("done    create queue a.workers")
                .doesNotContain("millrace:");

        assertThat(root.run("group describe a.workers")).contains("a.jobs");
        assertThat(root.run("apply --prune", file)).isEqualTo(UNCHANGED);
        root.run("config set --topic a.jobs leader.replication.throttled.replicas=*");
        String export = root.run("export");
        assertThat(export)
                .contains("cluster: staging", "topic: a.jobs", "'no':", "themselves: a.app-store-changelog")
                .doesNotContain("__", "throttled");
        assertThat(root.run("apply --dry-run --prune", file(export + "prefixes: '*'\n")))
                .isEqualTo(UNCHANGED);
        List<String> json = root.run("export --json").lines().toList();
        assertThat(json.getLast()).startsWith("millrace: Without the topics").contains("a.app-store-changelog");
        assertThat(root.run("apply --dry-run", file(json.getFirst()))).isEqualTo(UNCHANGED);

        String empty = file(
                "{prefixes: [a., dlq.a.], topics: {}, queues: {}, acls: [], userGroups: {}, quotas: [], schemas: {}}");
        assertThat(root.run(ExitCode.FAILED, "apply --prune", empty))
                .contains("skipped delete topic a.jobs  REMOVES", "--allow-removal");
        assertThat(root.run("export")).isEqualTo(export);
        root.run("apply --prune --allow-removal", empty);
        assertThat(root.run("export").replace("a.app-store-changelog", "")).doesNotContain(" a.", "dlq.a.", ":a.");
        assertThat(root.run("topic list")).contains("a.app-store-changelog", "no");
    }

    @Test
    void changedPasswordTakesEffectAndIsNeverShown() throws IOException {
        Path password = Files.writeString(files.resolve("k.password"), "first-s3cr3t\n");
        String file = file("prefixes: k.\nusers:\n  k.app:\n    password: ${file:k.password}");
        assertThat(root.run("apply", file)).isEqualTo("done    create user k.app\nChanges: 1 done.\n");
        assertThat(root.run("apply", file)).isEqualTo(UNCHANGED);
        login("k.app", "first-s3cr3t").run("topic list");

        Files.writeString(password, "second-s3cr3t");
        root.run("acl add --user k.app --cluster --describe");
        assertThat(login("k.app", "first-s3cr3t").run("apply --dry-run", file)).contains("Comparing it needs Alter");
        root.run("acl add --user k.app --cluster --alter");
        assertThat(login("k.app", "first-s3cr3t").run(ExitCode.FAILED, "apply", file))
                .contains("logs in as that user");
        assertThat(root.run("apply --json", file)).contains("new password").doesNotContain("s3cr3t");

        assertThat(root.run("apply", file)).isEqualTo(UNCHANGED);
        login("k.app", "second-s3cr3t").run("topic list");
        assertThat(login("k.app", "first-s3cr3t").run(ExitCode.FAILED, "topic list"))
                .contains("Authentication failed");
        assertThat(root.run("export")).contains("k.app: {}").doesNotContain("s3cr3t");

        root.run("topic create k.old");
        String empty = file("{prefixes: k., users: {}, topics: {}}");
        assertThat(root.run(ExitCode.FAILED, "apply --prune --allow-removal=users", empty))
                .contains("add --allow-removal=topics.", "Nothing was changed.");
        root.run("apply --prune --allow-removal=users,topics", empty);
        assertThat(root.run("user list")).doesNotContain("k.app");
    }

    @Test
    void limitsChangeBeforeTheTopicsThatNeedThem() throws IOException {
        String team =
                "limits: {l.: {partitions: %d, stored.bytes: 50GB, max.retention.ms: 30d}}\ntopics: {l.a: {partitions: %d}}";
        root.run("apply", file(team.formatted(2, 2)));
        root.run("quota set --prefix m. groups=5");
        assertThat(root.run("apply", file(team.formatted(2, 2)))).isEqualTo(UNCHANGED);
        assertThat(root.run(ExitCode.FAILED, "apply", file(team.formatted(2, 3))))
                .contains(":2: topic l.a: The prefix 'l.' has the limit partitions=2", "Nothing was changed.");

        assertThat(root.run("apply --allow-removal=partitions", file(team.formatted(3, 3))))
                .containsSubsequence("done    alter limits of l.: partitions=3 (was 2)", "done    alter topic l.a");
        assertThat(root.run(ExitCode.FAILED, "apply --allow-removal=partitions", file(team.formatted(4, 5))))
                .containsSubsequence("done    alter limits", "failed  alter topic l.a", "has the limit partitions=4");

        String export = root.run("export");
        assertThat(export)
                .contains("  l.:\n    max.retention.ms: 30d\n    partitions: 4\n    stored.bytes: 53687091200\n");
        assertThat(root.run("apply", file(export))).isEqualTo(UNCHANGED);
        assertThat(root.run("apply --prune", file("{prefixes: l., quotas: []}")))
                .isEqualTo(UNCHANGED);
        root.run("apply --prune --allow-removal=limits", file("{prefixes: l., limits: {}}"));
        assertThat(root.run("export")).contains("limits:\n  m.:").doesNotContain("stored.bytes");
    }

    @Test
    void changesNothingIfTheBrokerRefusesOneEntryOrIsAnotherCluster() throws IOException {
        String file =
                file("topics:\n  b.good:\n  b.bad:\n    config:\n      retention.ms: 1d\n      segment.bytes: 1K\n");

        assertThat(root.run(ExitCode.FAILED, "apply", file))
                .contains(file + ":6: topic b.bad:", "Nothing was changed.");
        assertThat(root.run(ExitCode.FAILED, "apply", file("cluster: production\ntopics: {b.good: }")))
                .contains("for the cluster 'production', but this is 'staging'");
        assertThat(root.run("topic list")).doesNotContain("b.good");
    }

    @Test
    void reportsAFailureInTheMiddleAndContinuesInTheNextRun() throws IOException {
        root.run("acl add --user ann --subject c.* --read --describe-configs");
        root.run("acl add --user ann --subject c.1 --write");
        root.run("acl add --user ann --topic c.* --create --describe --describe-configs");
        String file = file("topics: {c.t: }\nschemas: {c.1: &s {type: avro, schema: '\"int\"'}, c.2: *s}");

        assertThat(ann.run(ExitCode.FAILED, "apply --json", file))
                .containsSubsequence(
                        "\"status\":\"done\"",
                        "c.1",
                        "\"status\":\"failed\"",
                        "c.2",
                        "\"status\":\"skipped\"",
                        "c.t",
                        "\"result\":\"failed\"");

        assertThat(root.run("apply", file)).contains("Changes: 2 done.").doesNotContain("c.1");
    }

    @Test
    void teamAppliesItsOwnPartAndCannotTakeItForTheWhole() throws IOException {
        root.run("acl add --user ann --role owner --prefix d.");
        root.run("topic create d.old e.other");
        String own = file(
                "prefixes: d.\ntopics: {d.new: }\nschemas: {d.s: {type: avro, schema: '\"int\"'}}\n---\nqueues: {d.q: {topic: d.new}}");

        assertThat(ann.run("apply --prune --allow-removal", own))
                .contains("done    delete topic d.old")
                .doesNotContain("millrace:");
        assertThat(ann.run(ExitCode.FAILED, "export"))
                .startsWith("# Without replicationFactor where it is 1.")
                .contains(
                        "\nincomplete:",
                        "d.new:",
                        "d.q:",
                        "d.s:",
                        "all topics with these names: *",
                        "all subjects with these names: *",
                        "the ACLs")
                .doesNotContain("e.other", "replicationFactor:");
        assertThat(ann.run(ExitCode.FAILED, "apply --prune --allow-removal", file("{prefixes: e., topics: {}}")))
                .contains("these names: e.*");

        root.run("topic create d.secret");
        root.run("acl add --user ann --topic d.secret --all --deny");
        root.run("acl add --user ann --cluster --describe");
        assertThat(ann.run(ExitCode.FAILED, "apply --prune --allow-removal", own))
                .contains("these names: d.secret");
        String acl = file("acls: [{principal: User:bob, topic: d.new, operations: read}]\ntopics: {d.more: }");
        assertThat(ann.run(ExitCode.CHANGES_PENDING, "apply --dry-run", acl)).contains("You may not make all");
        assertThat(ann.run(ExitCode.FAILED, "apply", acl))
                .contains("needs Alter on the cluster", "Nothing was changed.");
    }

    @Test
    @ResourceLock("the host of queries")
    void connectorKeepsItsHiddenPassword() throws Exception {
        String connector = """
                prefixes: f.
                connectors:
                  f.beats:
                    config:
                      connector.class: MirrorHeartbeatConnector
                      source.cluster.alias: one
                      target.cluster.alias: two
                      target.cluster.bootstrap.servers: %s
                      heartbeats.topic.replication.factor: 1
                      emit.heartbeats.interval.seconds: 600
                      db.password: s3cr3t-word
                """.formatted(address("PLAINTEXT"));
        assertThat(root.run(ExitCode.FAILED, "apply", file(connector))).contains("No worker is running");
        int port;
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        var text = new StringWriter();
        var output = new PrintWriter(text);
        Path plugins = Files.createDirectory(files.resolve("plugins"));
        Thread worker = Thread.ofPlatform()
                .daemon()
                .start(() -> Main.run(
                        root.arguments("connect --listen 127.0.0.1:" + port + " --plugins " + plugins),
                        output,
                        output));
        try {
            eventually(() -> assertThat(text.toString()).isNotEmpty());
            assertThat(text.toString()).contains("has joined");
            eventually(() -> assertThat(root.run("connector list")).doesNotContain("Start a worker"));
            assertThat(root.run("apply", file(connector))).contains("done    create connector f.beats");
            assertThat(root.run("apply", file(connector))).isEqualTo(UNCHANGED);
            String rotated = file(connector.replace("s3cr3t", "s3cr3t-2"));
            assertThat(root.run("apply", rotated))
                    .contains("done    alter connector f.beats: db.password")
                    .doesNotContain("s3cr3t");
            assertThat(root.run("apply", rotated)).isEqualTo(UNCHANGED);
            String export = root.run("export");
            assertThat(export).contains("db.password: '[hidden]'").doesNotContain("s3cr3t");
            assertThat(root.run("apply", file(export))).isEqualTo(UNCHANGED);
            assertThat(root.run("apply", file(export.replace("'600'", "'700'"))))
                    .contains("alter connector f.beats: emit.heartbeats.interval.seconds");

            root.run("apply --prune --allow-removal", file("{prefixes: f., connectors: {}}"));
            assertThat(root.run("connector list")).doesNotContain("f.beats");
        } finally {
            worker.interrupt();
            worker.join();
        }
    }

    @Test
    void prunesNothingIfASubjectOutsideThePrefixesRefersToOneWithin() throws IOException {
        root.run("apply", file("""
                topics: {g.old: }
                schemas:
                  g.id: {schema: '{"type": "fixed", "name": "G", "size": 16}'}
                  h.order: {type: avro, schema: '["null", "G"]', references: [{name: G, subject: g.id, version: 1}]}
                """));
        String empty = file("{prefixes: g., topics: {}, schemas: {}}");

        assertThat(root.run(ExitCode.FAILED, "apply --prune --allow-removal", empty))
                .contains("subject h.order: It refers to g.id", "Nothing was changed.");
    }

    @Test
    void teamKeepsTheDeadLetterTopicsOfQueuesThatItCannotSee() throws IOException {
        root.run("acl add --user ann --role owner --prefix i.");
        root.run("apply", file("queues: {i.q: {topic: []}, foreign: {topic: [], deadLetters: dlq.i.shared}}"));

        assertThat(ann.run("apply --prune --allow-removal", file("{prefixes: dlq.i., topics: {}, schemas: {}}")))
                .contains("topic dlq.i.q: It stays", "topic dlq.i.shared: It stays", "Nothing to change");
    }

    @Test
    void exportOfSchemasFitsItsOriginAndAnEmptyCluster() throws IOException {
        String file = file("""
                prefixes: j.
                schemas:
                  j.id:
                    compatibility: none
                    versions: [{version: 2, schema: '{"type": "fixed", "name": "J", "size": 16}'}]
                  j.level: {compatibility: full}
                  j.map:
                    type: protobuf
                    schema: 'syntax = "proto3"; message M { map<string, string> m = 1; message N {} }'
                  j.order: {type: avro, schema: '[ "null", "J" ]', references: [{name: J, subject: j.id, version: 2}]}
                """);
        root.run("apply", file("schemas: {j.id: {type: avro, schema: '\"int\"'}}"));
        root.run("apply", file);
        root.run("schema delete j.id --version 1");
        String export = root.run("export");
        assertThat(export).contains("j.level:\n    compatibility: full").doesNotContain("~map-entries");
        assertThat(root.run("apply", file(export))).isEqualTo(UNCHANGED);
        String schemas = file(export.substring(export.indexOf("\nschemas:")));

        try (var empty = InProcessCommands.broker(files.resolve("empty"), Map.of())) {
            InProcessCommands copy = InProcessCommands.of(empty);
            assertThat(copy.run("apply", schemas)).contains("j.id: Version 2 of the file becomes version 1");

            assertThat(copy.run("schema list")).contains("j.map~map-entries");
            assertThat(copy.run("apply", schemas)).isEqualTo(UNCHANGED);
            assertThat(copy.run("apply --prune", file)).isEqualTo(UNCHANGED); // has other spellings than the export
        }
    }

    @Test
    void pointsToADeletedTopicThatItCreatesAgain() throws IOException {
        String file = file("topics: {mistake: {}}");
        assertThat(root.run("apply", file)).doesNotContain("undelete");
        root.run("topic delete mistake");

        assertThat(root.run("apply", file)).contains("millrace topic undelete mistake --as OTHER");
    }

    @Test
    void confirmsNoMatchWithoutAController() throws IOException {
        String file = file("topics: {t: {}}");
        Map<String, String> abrupt = Map.of("controlled.shutdown.enable", "false");
        var first = InProcessCommands.broker(files.resolve("first"), abrupt);
        try (var second =
                InProcessCommands.broker(files.resolve("second"), Map.of("join", InProcessCommands.address(first)))) {
            try (first;
                    Admin admin = Admin.create(Map.of("bootstrap.servers", InProcessCommands.address(first)))) {
                // Only a voter finds out that the quorum has no leader.
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> admin.describeMetadataQuorum()
                                        .quorumInfo()
                                        .get()
                                        .voters()
                                        .size()
                                == 2);
                InProcessCommands.of(second).run("apply", file);
            }

            // Until the second broker notices the loss, the command waits for the first.
            var commands = new InProcessCommands("--timeout 5 --bootstrap " + InProcessCommands.address(second));
            InProcessCommands.eventually(() ->
                    assertThat(commands.run(ExitCode.FAILED, "apply", file)).contains("has no controller"));
        }
    }
}
