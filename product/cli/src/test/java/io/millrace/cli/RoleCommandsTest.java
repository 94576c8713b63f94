package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.acl.AclRole;
import io.millrace.cli.command.ExitCode;
import io.millrace.insight.change.AclText;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Runs each command of a team as each role. The roles have the ACLs that version 1.1 has granted, which clusters keep. */
@Tag("system")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class RoleCommandsTest {
    private static final String RELEASED_GRANTS = """
            acls:
              - {principal: User:viewer, topic: t.*, group: t.*, operations: [describe, describe-configs]}
              - {principal: User:viewer, transactionalId: t.*, subject: t.*, operations: describe}
              - {principal: User:reader, topic: t.*, group: t.*, operations: [read, describe-configs]}
              - {principal: User:reader, subject: t.*, operations: read}
              - {principal: User:writer, topic: t.*, operations: [write, describe-configs]}
              - {principal: User:writer, transactionalId: t.*, subject: t.*, operations: write}
              - {principal: User:owner, topic: [t.*, dlq.t.*], subject: [t.*, dlq.t.*], operations: all}
              - {principal: User:owner, group: t.*, transactionalId: t.*, operations: all}
            """;

    /** The roles that may do it, the command, and a part of its output. The other roles fail, or do not get that output. */
    private static final String WORK = """
            owner                      | topic create t.new --partitions 1                      | t.new
            owner                      | topic alter t.new --partitions 2                       | t.new
            viewer reader writer owner | topic list                                             | t.in
            viewer reader writer owner | topic describe t.in                                    | t.in
            viewer reader writer owner | topic top                                              | t.in
            reader owner               | topic writers t.in                                     |
            viewer reader writer owner | doctor                                                 |
            owner                      | topic pin t.new                                        | t.new
            owner                      | topic pin t.new --release                              | t.new
            owner                      | config set retention.ms=7200000 --topic t.new          | retention.ms
            viewer reader writer owner | config get retention.ms --topic t.new                  | 7200000
            viewer reader writer owner | config list --topic t.new                              | 7200000
            owner                      | config reset retention.ms --topic t.new                | retention.ms
            writer owner               | produce t.new --file DIR/record.json                   |
            reader owner               | consume t.in --until-end                               | 4711
            reader owner               | consume t.in --group t.ROLE --from beginning --count 1 | 4711
            reader owner               | sql --file DIR/query.sql                               | 4711
            owner                      | replay t.in --into t.new --group t.replay              |
            viewer reader owner        | group list                                             | t.owner
            viewer reader owner        | group describe t.owner                                 | t.in
            viewer reader owner        | group lag t.owner                                      | t.in
            reader owner               | group reset t.owner --from beginning                   | t.in
            owner                      | group delete t.reader                                  | t.reader
            owner                      | queue create t.jobs --topic t.in                       | dlq.t.jobs
            viewer reader owner        | config list --group t.jobs                             | dlq.t.jobs
            viewer reader owner        | group describe t.jobs                                  | t.in
            owner                      | consume dlq.t.jobs --until-end                         |
            owner                      | queue redrive t.jobs                                   |
            writer owner               | schema register t.Id DIR/id.avsc                       | t.Id
            owner                      | schema register dlq.t.jobs-value DIR/id.avsc           | dlq.t.jobs
            viewer reader writer owner | schema list                                            | t.Id
            viewer reader writer owner | schema show t.Id                                       | long
            viewer reader writer owner | schema check t.Id DIR/id.avsc                          |
            viewer reader writer owner | schema diff t.Id DIR/id.avsc                           |
            owner                      | schema compatibility t.Id --set full                   |
            viewer reader writer owner | schema compatibility t.Id                              | FULL
            owner                      | schema delete t.Id                                     | t.Id
            viewer writer owner        | transaction list                                       | t.query
            viewer writer owner        | transaction describe t.query-millrace-sql-0            | Complete
            writer owner               | transaction abort t.query-millrace-sql-0               |
            viewer reader writer owner | apply DIR/unchanged.yaml --dry-run                     | matches
            owner                      | apply DIR/team.yaml                                    | done    create queue
            owner                      | topic purge t.new                                      | t.new
            owner                      | topic delete t.new                                     | t.new
            viewer reader writer owner | topic deleted                                          | t.new
            owner                      | topic undelete t.new                                   | t.new
            """;

    /** They are for administrators, or need no cluster. */
    private static final List<String> WITHOUT_ROLE = List.of(
            "topic unknown", "topic adopt", "topic discard", "topic give-up", "transaction expire", "config check");

    private Path files;
    private BrokerServer broker;
    private InProcessCommands root;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        files = directory;
        broker = InProcessCommands.broker(
                files.resolve("data"), Map.of("listen", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0"));
        root = new InProcessCommands("--timeout 60 --bootstrap " + address("PLAINTEXT"));
        write("password", "secret");
        write("record.json", "{\"id\": 4711}");
        write("query.sql", "SELECT value.id FROM \"t.in\"");
        write("id.avsc", "\"long\"");
        write("unchanged.yaml", "topics: {t.in: }");
        write("team.yaml", "topics: {t.a: }\nqueues: {t.b: {topic: t.a}}\nschemas: {t.c: {file: id.avsc}}");
        root.run("apply", write("grants.yaml", RELEASED_GRANTS + "topics: {t.in: {partitions: 2}, t.out: }"));
        root.run("produce t.in --file " + files.resolve("record.json"));
        for (AclRole role : AclRole.values()) {
            createUser(AclText.word(role));
        }
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    private String address(String listener) {
        return "127.0.0.1:"
                + Objects.requireNonNull(broker.addresses().get(listener)).getPort();
    }

    private String write(String name, String text) throws IOException {
        return Files.writeString(files.resolve(name), text).toString();
    }

    private InProcessCommands createUser(String name) throws IOException {
        root.run("user create " + name + " --password-file " + files.resolve("password"));
        write(name + ".properties", """
                bootstrap.servers=%s
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=SCRAM-SHA-256
                sasl.jaas.config=%s required username="%s" password="secret";
                """.formatted(address("SASL_PLAINTEXT"), ScramLoginModule.class.getName(), name));
        return as(name);
    }

    private InProcessCommands as(String user) {
        return new InProcessCommands("--timeout 60 --client-config " + files.resolve(user + ".properties"));
    }

    private static Stream<List<String>> work() {
        return WORK.lines()
                .map(line -> Stream.of(line.split("\\|", -1)).map(String::strip).toList());
    }

    @TestFactory
    Stream<DynamicTest> eachRoleDoesItsWorkAndNoOther() throws InterruptedException {
        runQuery(as("owner"), "t.ids", "t.query", "--dead-letters dlq.t.query");
        return work().flatMap(row -> Stream.of(AclRole.values())
                .map(AclText::word)
                .map(role -> DynamicTest.dynamicTest(role + ": " + row.get(1), () -> {
                    String command = row.get(1).replace("DIR", files.toString()).replace("ROLE", role);
                    var text = new StringWriter();
                    var out = new PrintWriter(text);
                    int exitCode = Main.run(as(role).arguments(command), out, out);

                    assertThat(exitCode == ExitCode.DONE && text.toString().contains(row.get(2)))
                            .as("%s ends with %d: %s", command, exitCode, text)
                            .isEqualTo(row.get(0).contains(role));
                    assertThat(exitCode).as(text::toString).isNotIn(ExitCode.USAGE, ExitCode.UNREACHABLE);
                })));
    }

    @Test
    void workHasEachCommandForTheResourcesOfATeam() {
        Map<String, CommandLine> commands = new CommandLine(MillraceCommand.class).getSubcommands();
        List<String> tried = work().map(row -> row.get(1) + ' ').toList();

        for (String group : List.of("topic", "group", "queue", "schema", "config", "transaction")) {
            assertThat(Objects.requireNonNull(commands.get(group)).getSubcommands().values().stream()
                            .map(command -> group + ' ' + command.getCommandName()))
                    .isNotEmpty()
                    .allMatch(name ->
                            WITHOUT_ROLE.contains(name) || tried.stream().anyMatch(row -> row.startsWith(name + ' ')));
        }
    }

    @Test
    void rolesGrantWhatTheReleasedVersionHasGranted() {
        for (AclRole role : AclRole.values()) {
            String name = AclText.word(role);
            root.run("acl add --user new-" + name + " --role " + name + " --prefix t."
                    + (role == AclRole.READER ? " --group t.*" : ""));

            assertThat(root.run("acl list --json --user new-" + name).replace("new-", ""))
                    .isEqualTo(root.run("acl list --json --user " + name));
        }
    }

    @Test
    void readerAndWriterTogetherRunAQuery() throws Exception {
        InProcessCommands both = createUser("both");
        root.run("acl add --user both --role reader --prefix t. --group t.*");
        root.run("acl add --user both --role writer --prefix t.");
        root.run("topic create t.both");

        runQuery(both, "t.both", "t.both", "");
    }

    @Test
    void queryKeepsTheTransactionalIdsOfReleasedVersions() throws Exception {
        InProcessCommands etl = createUser("etl");
        root.run("acl add --user etl --topic t.in --group old --read");
        root.run("acl add --user etl --topic old --write --create");
        root.run("acl add --user etl --transactional-id millrace-sql-old-* --write");

        runQuery(etl, "old", "old", "");

        assertThat(root.run("transaction list")).contains("millrace-sql-old-0").doesNotContain("old-millrace");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a | --topic t.in --read                   | t.out  | Read on the topic 't.in'
            b | --topic t.out --write                 | t.out  | Write on the topic 't.out'
            c | --group t.check --read                | t.out  | Read on the group 't.check'
            d | --transactional-id t.check-* --write  | t.out  | millrace-sql-t.check- or t.check-millrace-sql-
            e | --topic t.none --create               | t.none | Not authorized
            """)
    void checkOfAQueryNamesTheMissingPermission(String name, String missing, String output, String message)
            throws IOException {
        InProcessCommands user = createUser(name);
        root.run("acl add --user " + name + " --role owner --prefix t.");
        root.run("acl add --user " + name + " --deny " + missing);

        assertThat(user.run(ExitCode.FAILED, query(output, "t.check") + " --check"))
                .contains(message);
    }

    @Test
    void windowsNeedTheTopicForLateRecordsThatAnOwnerHas() throws IOException {
        InProcessCommands user = createUser("counter");
        root.run("acl add --user counter --role owner --prefix t.");
        String windows = query("t.counts", "t.count") + " --window 1m";
        assertThat(user.run(windows + " --check")).contains("The query can run");

        root.run("acl add --user counter --deny --topic dlq.t.count --create");
        assertThat(user.run(ExitCode.FAILED, windows)).contains("--topic dlq.t.count --write --create");
        assertThat(root.run("topic list")).doesNotContain("t.counts");
    }

    @Test
    void readerGoesOnWithOtherTopicsWhenOneGrantIsRemoved() throws IOException {
        InProcessCommands analyst = createUser("analyst");
        String grant = " --user analyst --role reader --group analysts.* --topic ";
        root.run("acl add" + grant + "t.*");
        root.run("acl add" + grant + "shop.*");

        assertThat(root.run(ExitCode.FAILED, "acl remove" + grant + "shop.*"))
                .contains("read on topic shop.*", "stays on group analysts.*", "needed for topic t.*");
        assertThat(analyst.run("consume t.in --group analysts.a --from beginning --count 1"))
                .contains("4711");

        root.run("acl remove" + grant + "t.*");
        assertThat(root.run("acl list --user analyst")).startsWith("No ACLs");
    }

    @Test
    void copiesNeedAPartitionerWithoutReadOnACompactedTarget() throws IOException {
        InProcessCommands loader = createUser("loader");
        root.run("topic create blind keyed --partitions 2 --config cleanup.policy=compact");
        root.run("produce blind --key k --file " + write("old.txt", "old"));
        root.run("produce keyed --key k --file " + write("new.txt", "4711"));
        root.run("acl add --user loader --role writer --topic blind");
        root.run("acl add --user loader --role reader --topic keyed --group loader.*");
        String dump = write("dump.json", "{\"key\":\"k\",\"value\":\"copied\",\"partition\":1,\"offset\":0}\n");
        String load = "produce blind --format json --file " + dump;

        assertThat(loader.run(ExitCode.USAGE, load)).contains("Without Read on blind", "Add --partitioner");
        for (String copy : List.of(load, "replay keyed --into blind")) {
            assertThat(loader.run(ExitCode.USAGE, copy + " --keep-partitions"))
                    .contains("Without Read on blind", "use --partitioner instead");
        }
        assertThat(root.run("consume blind --until-end")).doesNotContain("copied", "4711");

        loader.run(load + " --partitioner crc32");
        loader.run("replay keyed --into blind --partitioner crc32");
        assertThat(root.run("consume blind --until-end")).contains("copied", "4711");
    }

    private String query(String output, String group) {
        return "sql --file " + files.resolve("query.sql") + " --into " + output + " --group " + group;
    }

    private void runQuery(InProcessCommands user, String output, String group, String options)
            throws InterruptedException {
        String command = (query(output, group) + " --from beginning " + options).strip();
        String topics = root.run("topic list");
        assertThat(user.run(command + " --check")).contains("The query can run.");
        assertThat(root.run("topic list")).isEqualTo(topics);
        var text = new StringWriter();
        var out = new PrintWriter(text);
        Thread query = Thread.ofPlatform().daemon().start(() -> Main.run(user.arguments(command), out, out));
        try {
            eventually(() -> assertThat(text.toString()).contains("Reading"));
            eventually(() ->
                    assertThat(root.run("consume " + output + " --until-end")).contains("4711"));
        } finally {
            query.interrupt();
            query.join();
        }
    }
}
