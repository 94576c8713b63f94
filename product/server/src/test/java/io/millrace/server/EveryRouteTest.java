package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.server.RouteCases.Case;
import io.millrace.server.SmallHeapBroker.Port;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Loads every route and operation of a broker with a heap of 256 MB: as a client without a login, a user without ACLs, a user with them and an
 * administrator, all at once. Meanwhile another user produces, and another administrator uses the console.
 *
 * <p>By default every fourth case gets one kind of small body. With {@code -Droutes.whole=true} each gets all kinds, up to its limit, from more senders.
 * {@code -Droutes.only=REGEX} selects cases by their port and request.
 */
@Tag("system")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class EveryRouteTest {
    private static final boolean IS_WHOLE = Boolean.getBoolean("routes.whole");
    /** A body at the limit is often refused early, so a smaller one can cost more. */
    private static final List<Integer> SIZE_DIVISORS = IS_WHOLE ? List.of(1, 1, 4, 8, 8, 16) : List.of(1);

    private static final int SMALL_BYTES = 8 << 10;
    /** The limits of bodies include the text around the costly value. */
    private static final int TEMPLATE_BYTES = 200;

    private static final String NOBODY = "nobody";
    private static final String GUEST = "guest";
    private static final List<Case> CASES = new RouteCases().all;
    private static final Pattern ONLY = Pattern.compile(System.getProperty("routes.only", ""));

    private static final ExecutorService THREADS = Executors.newCachedThreadPool();
    /** One for each size, by user. */
    private static final Map<String, List<RouteSender>> SENDERS = new HashMap<>();

    private static SmallHeapBroker broker;
    private static KafkaProducer<String, String> producer;
    private static RouteSender other;
    private static RouteSender administrator;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = new SmallHeapBroker(data);
        try (Admin admin = Admin.create(login("admin"))) {
            for (String user : List.of(GUEST, "team", "operator", "other")) {
                TestLogins.createUser(admin, user, ScramMechanism.SCRAM_SHA_256);
            }
            List<AclBinding> acls = new ArrayList<>(List.of(
                    allow("other", ResourceType.TOPIC, "other"),
                    allow("operator", ResourceType.CLUSTER, "kafka-cluster")));
            for (String user : List.of("team", "operator")) {
                acls.add(allow(user, ResourceType.TOPIC, "team"));
                acls.add(allow(user, ResourceType.TOPIC, "/subjects/team"));
                acls.add(allow(user, ResourceType.GROUP, "team"));
            }
            admin.createAcls(acls).all().get();
            admin.createTopics(Stream.concat(Stream.of("other", "team-in"), RouteCases.STORED.stream())
                            .map(name -> new NewTopic(name, 1, (short) 1).configs(Map.of("durability", "memory")))
                            .toList())
                    .all()
                    .get();
        }
        for (String user : List.of(NOBODY, GUEST, "team", "operator")) {
            String token = user.equals(NOBODY) ? "0".repeat(64) : token(user);
            SENDERS.put(
                    user,
                    SIZE_DIVISORS.stream()
                            .map(_ -> new RouteSender(user, token, broker.addresses))
                            .toList());
        }
        other = new RouteSender("other", token("other"), broker.addresses);
        administrator = new RouteSender("admin", token("admin"), broker.addresses);
        producer = producer("other");
        storeRecords();
        assertThat(call(
                        administrator,
                        Port.REGISTRY,
                        "POST /subjects/team-in-value/versions",
                        "{\"schemaType\":\"JSON\",\"schema\":\"{}\"}"))
                .startsWith("200");
    }

    private static void storeRecords() throws Exception {
        List<String> values = IS_WHOLE
                ? List.of("\1".repeat(5_000_000), CostlyBody.WIDE.json(2_000_000), CostlyBody.NAMES.json(2_000_000))
                : List.of(
                        "\1".repeat(SMALL_BYTES),
                        CostlyBody.WIDE.json(SMALL_BYTES),
                        CostlyBody.NAMES.json(SMALL_BYTES));
        try (var team = producer("team")) {
            for (int i = 0; i < values.size(); i++) {
                team.send(new ProducerRecord<>(RouteCases.STORED.get(i), values.get(i)))
                        .get();
            }
        }
    }

    private static Map<String, Object> login(String user) {
        return TestLogins.login(
                "127.0.0.1:"
                        + Objects.requireNonNull(broker.addresses.get(Port.KAFKA))
                                .getPort(),
                user);
    }

    private static KafkaProducer<String, String> producer(String user) {
        Map<String, Object> settings = new HashMap<>(login(user));
        settings.putAll(Map.of("max.request.size", 6_000_000, "linger.ms", 0));
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static AclBinding allow(String user, ResourceType type, String prefix) {
        return new AclBinding(
                new ResourcePattern(
                        type, prefix, type == ResourceType.CLUSTER ? PatternType.LITERAL : PatternType.PREFIXED),
                new AccessControlEntry("User:" + user, "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    private static String token(String user) throws Exception {
        try (var sender = new RouteSender(NOBODY, "", broker.addresses)) {
            String answer = call(
                    sender,
                    Port.CONSOLE,
                    "POST /api/login",
                    "{\"user\":\"%s\",\"password\":\"%s\"}".formatted(user, TestLogins.PASSWORD));
            assertThat(answer).startsWith("200");
            return answer.split("\"", -1)[3];
        }
    }

    private static String call(RouteSender sender, Port port, String request, String body) throws Exception {
        return sender.send(
                new Case(port, "", request, "Content-Type: application/json", 0, _ -> body),
                Utils.utf8(body),
                () -> true);
    }

    @AfterAll
    static void stop() throws IOException {
        broker.close();
        THREADS.shutdownNow();
        producer.close(Duration.ZERO);
        for (List<RouteSender> ofUser : SENDERS.values()) {
            for (RouteSender sender : ofUser) {
                sender.close();
            }
        }
    }

    @Test
    void everyRouteAndOperationHasACase() {
        assertThat(CASES.stream().map(each -> each.port() + " " + each.route()))
                .as("the routes in RouteCases")
                .hasSameElementsAs(broker.routes);
    }

    @Test
    void othersAreServedBesideTheCostliestRequestsAndNothingStays() throws Exception {
        long liveBytes = broker.usage().liveBytes();
        List<CostlyBody> kinds = List.of(CostlyBody.values());
        List<Case> cases = CASES.stream()
                .filter(each -> ONLY.matcher(each.toString()).find())
                .toList();
        for (int i = 0; i < cases.size(); i += IS_WHOLE ? 1 : 4) {
            Case route = cases.get(i);
            List<CostlyBody> chosen = route.bytesMax() == 0
                    ? List.of(CostlyBody.SLOW)
                    : IS_WHOLE ? kinds : List.of(kinds.get(i % kinds.size()));
            for (CostlyBody kind : chosen) {
                try {
                    load(route, kind);
                } catch (ExecutionException | IOException | AssertionError e) {
                    broker.assertNoError(route + " with " + kind);
                    throw new AssertionError(route + " with " + kind, e);
                }
            }
        }

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(broker.usage().chargedBytes()).isZero());
        assertThat(broker.usage().liveBytes() - liveBytes)
                .as("the growth of the live heap")
                .isLessThan(40 << 20);
        broker.assertNoError("at the end");
    }

    private static void load(Case route, CostlyBody kind) throws Exception {
        int bytesMax = IS_WHOLE ? Math.max(SMALL_BYTES, route.bytesMax() - TEMPLATE_BYTES) : SMALL_BYTES;
        List<byte[]> bodies = new ArrayList<>();
        for (int divisor : SIZE_DIVISORS) {
            bodies.add(RouteSender.encode(route, kind.json(bytesMax / divisor)));
        }
        var othersServed = new CountDownLatch(kind == CostlyBody.SLOW ? 1 : 0);
        List<CompletableFuture<?>> started = new ArrayList<>();
        List<Future<String>> answers = new ArrayList<>();
        SENDERS.forEach((user, senders) -> {
            if (!user.equals(NOBODY) || route.port() != Port.KAFKA) {
                // The further bodies of a user may wait for the first.
                var anyStarted = new CompletableFuture<Void>();
                started.add(anyStarted);
                for (int i = 0; i < senders.size(); i++) {
                    answers.add(send(senders.get(i), route, bodies.get(i), anyStarted, othersServed));
                }
            }
        });
        try {
            started.forEach(CompletableFuture::join);
            assertOthersAreServed();
        } finally {
            othersServed.countDown();
        }
        Map<String, Integer> statuses = new TreeMap<>();
        for (Future<String> answer : answers) {
            assertThat(answer.get())
                    .doesNotStartWith("500")
                    .doesNotContain("There is no route", "no such request", "has no path");
            statuses.merge(answer.get().split(" ", 2)[0], 1, Integer::sum);
        }
        System.out.printf("%tT %.100s with %s: %s%n", System.currentTimeMillis(), route, kind, statuses);
    }

    private static Future<String> send(
            RouteSender sender, Case route, byte[] body, CompletableFuture<Void> started, CountDownLatch othersServed) {
        // The console reads a small body, to name its topic in the refusal.
        boolean isRefusedEarly = route.isRefusedEarly()
                && (sender.user.equals(NOBODY)
                        || (sender.user.equals(GUEST) && (route.port() != Port.CONSOLE || body.length > 256 << 10)));
        return THREADS.submit(() -> {
            try {
                String answer = sender.send(route, body, () -> {
                    started.complete(null);
                    othersServed.await();
                    return !isRefusedEarly;
                });
                assertThat(answer)
                        .matches(
                                text -> !isRefusedEarly || text.startsWith(sender.user.equals(NOBODY) ? "401" : "403"));
                return answer;
            } finally {
                started.complete(null);
            }
        });
    }

    private static void assertOthersAreServed() throws Exception {
        var sent = producer.send(new ProducerRecord<>("other", "x"));
        assertThat(call(other, Port.API, "POST /v1/topics/other/records", "x".repeat(20_000)))
                .startsWith("200");
        assertThat(call(administrator, Port.CONSOLE, "GET /api/users", "")).startsWith("200");
        sent.get();
    }

    @Test
    void othersAreServedBesideUnfinishedHeadsOnAllPorts() throws Exception {
        String headers = IntStream.range(0, 190)
                .mapToObj(i -> "h" + i + ": " + "v".repeat(150) + "\r\n")
                .collect(Collectors.joining());
        byte[] head = Utils.utf8("GET /" + "a".repeat(32_000) + " HTTP/1.1\r\n" + headers);
        List<Socket> open = new ArrayList<>();
        int refused = 0;
        try {
            for (int i = 0; i < (IS_WHOLE ? 1_200 : 30); i++) {
                for (Port port : List.of(Port.CONSOLE, Port.API, Port.REGISTRY, Port.METRICS)) {
                    open.add(new Socket());
                    open.getLast().connect(broker.addresses.get(port));
                    try {
                        open.getLast().getOutputStream().write(head);
                    } catch (SocketException _) {
                        refused++;
                    }
                }
            }

            assertOthersAreServed();
            broker.assertNoError("after " + refused + " refusals");
        } finally {
            for (Socket socket : open) {
                socket.close();
            }
        }
    }
}
