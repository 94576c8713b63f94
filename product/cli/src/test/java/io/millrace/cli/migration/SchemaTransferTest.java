package io.millrace.cli.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.millrace.cli.command.ExitCode;
import io.millrace.formats.registry.HttpRegistryTransport;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryExport;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.formats.schema.SchemaType;
import io.millrace.metadata.InternalTopics;
import io.millrace.migration.TransferListener;
import io.millrace.migration.cluster.CopySettings;
import io.millrace.migration.cluster.TopicSelection;
import io.millrace.migration.live.MigrationRun;
import io.millrace.migration.schemas.ExternalSchemas;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.RestorePoint;
import io.millrace.remote.restore.SavedSchemas;
import io.millrace.remote.store.DirectoryObjectStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Copies schemas between brokers in this JVM: with backups, restore points and migrations. */
@Timeout(300)
@Tag("system")
class SchemaTransferTest {
    private static final String MONEY = """
        {"type":"record","name":"Money","fields":[{"name":"cents","type":"long"}]}""";
    private static final String ORDER = """
        {"type":"record","name":"Order","fields":[{"name":"price","type":"Money"}]}""";

    @TempDir
    private Path directory;

    private final List<LocalCluster> running = new ArrayList<>();
    private int started;

    private LocalCluster start(Map<String, String> settings) throws IOException {
        running.add(new LocalCluster(directory.resolve("broker" + started++), settings));
        return running.getLast();
    }

    @AfterEach
    void stopAll() {
        running.reversed().forEach(LocalCluster::close);
        running.clear();
    }

    private static SchemaSource named(String name) {
        return new SchemaSource(SchemaType.AVRO, MONEY.replace("Money", name));
    }

    /**
     * Leaves a reference to a subject that sorts later, a shared id, a deleted version, and an id that only the highest id remembers. The
     * topic has a record from before its validation.
     */
    private static void fill(LocalCluster source, String topicOptions) throws Exception {
        RegistryClient registry = source.registry();
        registry.setCompatibility(null, "FULL");
        registry.setCompatibility("shop/money", "NONE");
        registry.register("shop/money", named("Old"), false);
        registry.register("shop/money", named("Money"), false);
        registry.deleteVersion("shop/money", 1, false);
        var order = new SchemaSource(SchemaType.AVRO, ORDER, List.of(new SchemaReference("Money", "shop/money", 2)));
        registry.register("orders-value", order, false);
        registry.register("refunds-value", order, false);
        registry.register("gone", named("Gone"), false);
        registry.deleteSubject("gone", false);
        registry.deleteSubject("gone", true);
        source.run("topic create orders" + topicOptions);
        source.produce("orders", "unvalidated");
        source.run("config set --topic orders value.schema.payload.validation=true");
    }

    /** Returns all that an export has, except for the revision and the highest id. */
    private static List<String> contents(LocalCluster cluster) throws IOException {
        return RegistryExport.read(cluster.registry(), -1, page -> page.replaceFirst("\"highestId\":\\d+", ""))
                .orElseThrow()
                .pages();
    }

    private static void assertValidatesWithCopiedSchemas(LocalCluster target) throws Exception {
        target.produce("orders", "\0\0\0\0\3\2");
        assertThatThrownBy(() -> target.produce("orders", "\0\0\0\0\2\2"))
                .hasCauseInstanceOf(InvalidRecordException.class)
                .hasMessageContaining("Topic orders rejects the value: schema 2 is not in subject orders-value");
        assertThat(target.read("orders")).hasSize(2).startsWith("0:unvalidated");
    }

    /** Imports schemas that fill several pages. All of them refer to the first one, and every second id is in two subjects. */
    private static void addManySchemas(LocalCluster cluster) throws IOException {
        ObjectNode page = JsonNodeFactory.instance.objectNode();
        for (int id = 100; id < 130; id++) {
            ObjectNode entry = page.withArrayProperty("versions").addObject();
            entry.put("subject", "many-" + id).put("version", 1).put("id", id).put("ts", 1);
            entry.put(
                    "schema", ORDER.replace("\"Order\"", "\"Order" + id + "\",\"doc\":\"" + "x".repeat(50_000) + '"'));
            entry.putArray("references")
                    .addObject()
                    .put("name", "Money")
                    .put("subject", "shop/money")
                    .put("version", 2);
            if (id % 2 == 0) {
                page.withArrayProperty("versions").add(entry.deepCopy().put("subject", "same-" + id));
            }
        }
        cluster.registry().send(new RegistryRequest("POST", "/millrace/import", page.toString()));
    }

    private static int formatVersion(Path backup) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(backup)).getInt(4);
    }

    @Test
    void backupKeepsTheWholeRegistry() throws Exception {
        LocalCluster source = start(Map.of());
        Path empty = directory.resolve("empty.backup");
        source.run("backup " + empty);
        fill(source, "");
        addManySchemas(source);
        source.registry().send(new RegistryRequest("PUT", "/mode/refunds-value", "{\"mode\":\"READONLY\"}"));
        Path file = directory.resolve("all.backup");
        Path without = directory.resolve("without.backup");
        assertThat(source.run("backup " + file)).contains("Schema versions: 49.");
        source.run("backup --no-schemas " + without);
        LocalCluster target = start(Map.of());

        assertThat(target.run("restore " + file)).contains("Schema versions: 49, of which 49 were new");

        assertThat(contents(target)).hasSizeGreaterThan(2).isEqualTo(contents(source));
        assertThat(target.run("restore " + file))
                .contains("of which 0 were new")
                .doesNotContain("Warnings");
        assertValidatesWithCopiedSchemas(target);
        assertThat(List.of(formatVersion(empty), formatVersion(without), formatVersion(file)))
                .containsExactly(1, 1, 2);
    }

    /** Producers may have cached the ids of a recovery that was abandoned. */
    @Test
    void eachRestoreOfOneBackupSkipsAnotherNumberOfIds() throws Exception {
        LocalCluster source = start(Map.of());
        source.registry().register("first", named("First"), false);
        Path file = directory.resolve("all.backup");
        source.run("backup " + file);
        Set<Integer> ids = new HashSet<>();

        for (int attempt = 0; attempt < 3; attempt++) {
            LocalCluster target = start(Map.of());
            target.run("restore " + file);
            ids.add(target.registry().register("next", named("Next"), false));
        }

        assertThat(ids).hasSizeGreaterThan(1).allSatisfy(id -> assertThat(id).isBetween(1_002, 4_001));
    }

    @Test
    void conflictingIdStopsACopyBeforeAnyRecord() throws Exception {
        LocalCluster source = start(Map.of());
        fill(source, "");
        Path file = directory.resolve("all.backup");
        source.run("backup " + file);
        LocalCluster target = start(Map.of());
        target.registry().register("other", named("Other"), false);
        List<String> before = contents(target);

        for (String command : List.of(
                "restore " + file,
                "migrate --once --from " + source.bootstrap() + " --from-registry " + source.registryUrl())) {
            assertThat(target.run(ExitCode.FAILED, command))
                    .contains("shop/money", "id 1", "another schema", "gives wrong values", "--no-schemas");
        }

        assertThat(target.run("topic list")).doesNotContain("orders");
        target.run("restore --no-schemas " + file);
        assertThat(target.read("orders")).containsExactly("0:unvalidated");
        assertThat(contents(target)).isEqualTo(before);
    }

    @Test
    void restoreOfTopicsDeletesNoVersionAndSkipsIds() throws Exception {
        LocalCluster source = start(Map.of());
        fill(source, "");
        Path file = directory.resolve("all.backup");
        source.run("backup " + file);
        LocalCluster target = start(Map.of());
        target.registry().register("shop/money", named("Old"), false);

        target.run("restore --topic orders " + file);

        assertThat(target.registry().versions("shop/money", false)).containsExactly(1, 2);
        int lostId = source.registry().register("later", named("Later"), false);
        assertThat(target.registry().register("other", named("Other"), false)).isGreaterThan(lostId);
    }

    @Test
    void migrationNeedsNoPermissionToDeleteSubjects() throws Exception {
        LocalCluster source = start(Map.of());
        fill(source, "");
        LocalCluster target = start(Map.of("super.users", "User:other", "allow.everyone.if.no.acl.found", "true"));
        target.run("acl add --user other --subject shop/money --write");
        target.registry().register("shop/money", named("Old"), false);

        target.run("migrate --once --from " + source.bootstrap());

        assertThat(target.registry().versions("shop/money", false)).containsExactly(2);
    }

    @Test
    void backupThatMayNotReadTheSchemasIsIncomplete() throws Exception {
        LocalCluster source = start(Map.of("super.users", "User:other", "allow.everyone.if.no.acl.found", "true"));
        source.run("topic create orders");
        var cluster = new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL);
        var internal = new ResourcePattern(ResourceType.TOPIC, InternalTopics.SCHEMAS, PatternType.LITERAL);
        var onlyAlter = new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.ALTER, AclPermissionType.ALLOW);
        var nothing = new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.ALL, AclPermissionType.DENY);
        source.logs()
                .admin()
                .createAcls(List.of(new AclBinding(cluster, onlyAlter), new AclBinding(internal, nothing)))
                .all()
                .get();
        assertThat(source.run("backup --topic orders " + directory.resolve("unused.backup")))
                .doesNotContain("schemas");
        source.registry().register("orders-value", named("Order"), false);

        assertThat(source.run(ExitCode.FAILED, "backup --topic orders " + directory.resolve("first.backup")))
                .contains("Incomplete", "Cannot read the schemas", "DESCRIBE_CONFIGS");
        source.run("backup --topic orders --no-schemas " + directory.resolve("second.backup"));
    }

    private RestorePoint nextPoint(PointStore points) {
        long nowMs = System.currentTimeMillis();
        return await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(10))
                .ignoreExceptions()
                .until(
                        () -> points.read(points.numbers().getFirst()).contents(),
                        point -> point.summary().timeMs() > nowMs
                                && point.summary().complete());
    }

    @Test
    void restorePointKeepsTheWholeRegistryAndUploadsOnlyChangedPages() throws Exception {
        Path bucket = Files.createDirectories(directory.resolve("bucket"));
        var settings =
                Map.of("remote.storage.url", "file://" + bucket, "remote.storage.restore.point.interval.ms", "100");
        LocalCluster source = start(settings);
        fill(source, " --config restore.point.enable=true");
        addManySchemas(source);
        var points = new PointStore(
                new DirectoryObjectStore(bucket),
                Uuid.fromString(
                        source.logs().admin().describeCluster().clusterId().get()));
        SavedSchemas first = nextPoint(points).schemas();
        assertThat(nextPoint(points).schemas()).isEqualTo(first);

        source.registry().register("a-new-subject", named("Added"), false);
        Set<SavedSchemas.Page> kept = new HashSet<>(nextPoint(points).schemas().pages());
        kept.retainAll(first.pages());
        assertThat(kept).isNotEmpty();
        List<String> expected = contents(source);
        stopAll();
        LocalCluster target = start(settings);

        assertThat(target.run("restore file://" + bucket)).contains("Schema versions: 50");
        assertThat(contents(target)).isEqualTo(expected);
        assertValidatesWithCopiedSchemas(target);
    }

    @Test
    void migrationCopiesTheRegistryOfASourceThatIsMillrace() throws Exception {
        LocalCluster source = start(Map.of());
        fill(source, "");
        LocalCluster target = start(Map.of());
        String migrate = "migrate --once --from " + source.bootstrap();

        assertThat(target.run(migrate + " --no-schemas"))
                .contains("Some topics validate schemas, but no schemas are copied");
        assertThat(target.run(migrate))
                .contains("Schema versions: 4", "Ready to switch")
                .doesNotContain("Warnings");
        assertThat(contents(target)).isEqualTo(contents(source));
    }

    @Test
    void migrationFollowsAnotherRegistryAndCopiesTheRestAtTheSwitch() throws Exception {
        LocalCluster source = start(Map.of());
        fill(source, "");
        LocalCluster target = start(Map.of());
        String url = source.registryUrl();
        RegistryClient registry = source.registry();

        try (var transport = new HttpRegistryTransport(url, Map.of(), Duration.ofMinutes(1));
                var schemas = new ExternalSchemas(transport, url)) {
            var statuses = new Statuses(new LinkedBlockingQueue<>());
            var migration = new MigrationRun(
                    source.logs(),
                    Optional.of(schemas),
                    target.logs(),
                    new TopicSelection(List.of(), List.of()),
                    new CopySettings(Optional.empty(), Map.of(), false, true),
                    false,
                    statuses);
            var following = new FutureTask<>(migration::follow);
            Thread.ofPlatform().daemon().start(following);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> statuses.lines.stream().anyMatch(line -> line.startsWith("Following")));
            registry.register("later", named("Later"), false);
            registry.deleteSubject("refunds-value", false);
            await().atMost(Duration.ofMinutes(1))
                    .until(
                            () -> target.registry().subjects("", false),
                            List.of("later", "orders-value", "shop/money")::equals);
            migration.stop();
            assertThat(following.get().hasFailed()).isFalse();
        }
        registry.register("last", named("Last"), false);
        registry.deleteSubject("later", false);

        assertThat(target.run("migrate --once --from " + source.bootstrap() + " --from-registry " + url))
                .contains("Schema versions: 6, of which 1 were new", "Ready to switch")
                .doesNotContain("Warnings");
        assertThat(contents(target)).isEqualTo(contents(source));
        assertValidatesWithCopiedSchemas(target);
    }

    private record Statuses(Queue<String> lines) implements TransferListener {
        @Override
        public void progress(String status) {
            lines.add(status);
        }

        @Override
        public void warning(String warning) {
            lines.add(warning);
        }
    }

    /** Has no GUIDs, no paging and another context, needs a login, and limits the rate of requests. */
    private static HttpServer foreignRegistry() throws IOException {
        Map<String, String> bodies = Map.of(
                "/subjects", "[\":.other:a\",\"a\"]",
                "/subjects/a/versions", "[3]",
                "/subjects/a/versions/3",
                        "{\"subject\":\"a\",\"version\":3,\"id\":100001,\"schema\":\"\\\"string\\\"\"}",
                "/schemas/ids/100001", "{\"schema\":\"\\\"string\\\"\",\"maxId\":100005}",
                "/config", "{\"compatibilityLevel\":\"FORWARD\"}");
        String login = "Basic " + Base64.getEncoder().encodeToString("ann:secret".getBytes(UTF_8));
        AtomicInteger requests = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String body = bodies.get(exchange.getRequestURI().getPath());
            int status = body == null ? 404 : 200;
            if (!login.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                status = 401;
            } else if (requests.incrementAndGet() % 3 == 0) {
                status = 429;
            }
            byte[] bytes = (status == 200 ? String.valueOf(body) : "{\"error_code\":" + status + "01}").getBytes(UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            try (var out = exchange.getResponseBody()) {
                out.write(bytes);
            }
        });
        server.start();
        return server;
    }

    @Test
    void migrationLogsInToAForeignRegistryAndNamesWhatItLeavesOut() throws Exception {
        LocalCluster source = start(Map.of());
        LocalCluster target = start(Map.of());
        HttpServer server = foreignRegistry();
        String address = "127.0.0.1:" + server.getAddress().getPort();
        String migrate = "migrate --once --from " + source.bootstrap() + " --from-registry http://";
        Path login = Files.writeString(directory.resolve("source.properties"), "basic.auth.user.info=ann:secret");
        try {
            assertThat(target.run(ExitCode.FAILED, migrate + address)).contains("401", "--from-config");
            assertThat(target.run(ExitCode.USAGE, migrate + "ann:secret@" + address))
                    .doesNotContain("secret");
            assertThat(target.run(ExitCode.FAILED, migrate + address + " --from-config " + login))
                    .contains("context .other are not copied", "Not ready to switch")
                    .doesNotContain("secret");
        } finally {
            server.stop(0);
        }

        assertThat(target.run(ExitCode.UNREACHABLE, migrate + address)).contains("Cannot reach the schema registry");
        assertThat(target.registry().version("a", 3, false).id()).isEqualTo(100_001);
        assertThat(target.registry().defaultCompatibility()).isEqualTo("FORWARD");
        assertThat(target.registry().register("b", named("Next"), false)).isBetween(101_006, 104_005);
    }
}
