package io.millrace.registry.rest;

import static io.millrace.registry.rest.Rest.avro;
import static io.millrace.registry.rest.Rest.body;
import static io.millrace.registry.rest.Rest.reference;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.registry.rest.Rest.Reply;
import io.millrace.registry.state.Changes;
import io.millrace.registry.state.RegistryCoordinator;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.RegistryStore;
import io.millrace.system.BlockingPool;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the registry's threads and its reactions to the log. */
class RegistryApiTest {
    private final StateBudget budget = new StateBudget(StateKind.SCHEMAS, 5_000);
    private final FaultyLog log = new FaultyLog(List.of(), 1 << 20, budget);
    private final Rest rest = log.rest();

    @AfterEach
    void close() {
        log.close();
    }

    /** Sends a request, and lets another one finish between its check and its write. */
    private Reply overtaken(Function<Rest, Reply> request, Runnable other) {
        AtomicInteger writes = new AtomicInteger();
        RegistryStore store = new RegistryStore() {
            @Override
            public CompletableFuture<RegistryState> read() {
                return log.coordinator().read();
            }

            @Override
            public <T> CompletableFuture<Written<T>> write(Function<Changes, T> write) {
                if (writes.getAndIncrement() == 0) {
                    other.run();
                }
                return log.coordinator().write(write);
            }
        };
        try (RegistryApi api = new RegistryApi(store, StandbyGuard.NONE)) {
            return request.apply(
                    new Rest(sent -> api.submit(sent, RegistryCaller.BROKER).join()));
        }
    }

    @Test
    void checksARegistrationAgainIfWhatItHasReadChanges() {
        overtaken(
                        slow -> slow.register("a", avro("R", "x:int")),
                        () -> rest.register("a", avro("R", "x:string")).json())
                .fails(409, "x");
        overtaken(
                        slow -> slow.register("b", avro("R")),
                        () -> rest.register("b", avro("R")).json())
                .has("{'version':1}");
        overtaken(
                        slow -> slow.register("a", avro("R")),
                        () -> rest.put("/config/a", "{'compatibility':'FULL'}").json())
                .fails(409, "FULL");
        overtaken(
                        slow -> slow.register("c", avro("R")),
                        () -> rest.put("/mode/c", "{'mode':'READONLY'}").json())
                .fails(42205);
        overtaken(slow -> slow.register("d", avro("Outer", "r:R"), reference("R", "b", 1)), () -> rest.purge("b"))
                .fails(42201, "does not exist");
    }

    @Test
    void acceptsOneOfManyConcurrentSchemasThatExcludeEachOther() {
        try (MemoryRegistry registry = new MemoryRegistry();
                BlockingPool clients = new BlockingPool("client", 12)) {
            Rest shared = new Rest(registry::send);
            for (int round = 0; round < 10; round++) {
                String subject = "s" + round;
                List<CompletableFuture<Reply>> replies = IntStream.range(0, 12)
                        .mapToObj(i -> CompletableFuture.supplyAsync(
                                () -> shared.register(subject, avro("R", "f" + i + ":int")), clients))
                        .toList();

                assertThat(replies.stream().map(reply -> reply.join().status()).toList())
                        .containsOnly(200, 409)
                        .containsOnlyOnce(200);
                shared.get("/subjects/" + subject + "/versions").is("[1]");
            }
        }
    }

    @Test
    void asksForARetryWithoutLeaderOrReplicas() {
        log.behave(() -> FaultyLog.Outcome.REJECT);
        assertThat(rest.register("s", avro("R")).status()).isEqualTo(503);
        rest.get("/schemas/ids/1").fails(40403);

        log.behave(() -> FaultyLog.Outcome.COMMIT);
        rest.register("s", avro("R")).json();
        assertThat(log.coordinator().counts()).isEqualTo(new RegistryCoordinator.Counts(1, 1));

        log.coordinator().onResignation(0);
        assertThat(rest.get("/schemas/ids/1").status()).isEqualTo(503);
        assertThat(log.coordinator().counts()).isEqualTo(new RegistryCoordinator.Counts(0, 0));
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void refusesSchemasBeyondTheBudgetUntilSomeAreDeleted() {
        List<Reply> replies = IntStream.range(0, 10)
                .mapToObj(i -> rest.register("s" + i, avro("R" + i)))
                .toList();

        replies.getLast().fails(42205, "memory budget 'schemas'");
        rest.register("s0", avro("R0")).has("{'id':1}");
        rest.purge("s0");
        rest.purge("s1");
        rest.register("s9", avro("R9")).json();
    }

    @Test
    void needsTheTopicOnlyForAValidWrite() {
        try (RegistryApi api = new RegistryApi(log.coordinator(), StandbyGuard.NONE)) {
            Rest empty = new Rest(request -> api.submitToEmpty(request, RegistryCaller.BROKER)
                    .join()
                    .orElse(new RegistryResponse(200, "\"needs the topic\"")));

            empty.get("/subjects").is("[]");
            empty.get("/config").is("{'compatibilityLevel':'BACKWARD'}");
            empty.post("/subjects/s", avro("R")).fails(40401);
            empty.register("s", "{").fails(42201);
            empty.delete("/subjects/s").fails(40401);
            empty.importPage(empty.export().getFirst()).has("{'imported':0}");
            empty.register("s", avro("R")).is("'needs the topic'");
            empty.put("/config", "{'compatibility':'FULL'}").is("'needs the topic'");
        }
        assertThat(log.records()).isEmpty();
    }

    @Test
    void backlogOfWritesDoesNotDelayLookUps() {
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        TestCaller stalled = new TestCaller(_ -> release.join());
        RegistryRequest lookUp = new RegistryRequest("POST", "/subjects/s", body(avro("R")));
        try (RegistryApi api = new RegistryApi(log.coordinator(), StandbyGuard.NONE)) {
            List<CompletableFuture<RegistryResponse>> replies = IntStream.range(0, 20)
                    .mapToObj(_ -> api.submit(lookUp, stalled))
                    .toList();
            Rest other = new Rest(
                    request -> api.submit(request, RegistryCaller.BROKER).join());
            other.get("/subjects").is("[]");

            release.complete(true);

            assertThat(replies.stream().map(reply -> reply.join().status()).toList())
                    .containsOnly(404);
        }
    }
}
