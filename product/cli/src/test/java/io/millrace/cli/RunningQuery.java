package io.millrace.cli;

import io.millrace.formats.RecordDecoding;
import io.millrace.sql.Engine;
import io.millrace.sql.Query;
import io.millrace.sql.continuous.ContinuousClients;
import io.millrace.sql.continuous.ContinuousQuery;
import io.millrace.sql.continuous.Evaluation;
import io.millrace.sql.continuous.Notices;
import io.millrace.sql.continuous.Pipeline;
import java.nio.file.Path;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.admin.Admin;

/** One process of a continuous query, as a thread that a test can stop. A new group starts at the beginning. */
final class RunningQuery implements AutoCloseable {
    private final Queue<String> messages = new ConcurrentLinkedQueue<>();
    private final ContinuousQuery query;
    private final CompletableFuture<Void> ended;

    RunningQuery(String bootstrap, Pipeline pipeline, Path temporary, long fromMs) {
        Map<String, Object> properties = Map.of(
                "bootstrap.servers", bootstrap,
                "heartbeat.interval.ms", 200,
                "session.timeout.ms", 60_000,
                "fetch.max.wait.ms", 100,
                "max.poll.records", 50);
        var engine = new Engine();
        Admin admin = Admin.create(properties);
        var clients = ContinuousClients.open(admin, pipeline, properties);
        var evaluation = new Evaluation(
                engine,
                RecordDecoding.WITHOUT_REGISTRY,
                false,
                pipeline.deadLetters() != null,
                temporary,
                new Notices(messages::add));
        query = new ContinuousQuery(
                pipeline,
                Query.parse(engine, pipeline.sql()),
                () -> {},
                evaluation,
                clients,
                clients.consumer()::beginningOffsets);
        ended = CompletableFuture.runAsync(
                () -> {
                    try (engine;
                            admin;
                            clients) {
                        query.run(fromMs);
                    }
                },
                task -> Thread.ofPlatform().daemon().start(task));
    }

    /** Throws the failure of the query, if it has one. */
    String messages() {
        ended.getNow(null);
        return String.join("\n", messages);
    }

    @Override
    public void close() {
        query.stop();
        ended.join();
    }
}
