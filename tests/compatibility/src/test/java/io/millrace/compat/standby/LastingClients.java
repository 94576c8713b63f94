package io.millrace.compat.standby;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.JavaClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;

/**
 * Applications that are never restarted, and handle errors as their library's manual says. A writer has a topic of its name. A reader reads
 * {@link #INPUT} in a group of its name.
 */
final class LastingClients implements AutoCloseable {
    static final String INPUT = "input";

    private static final Duration PAUSE = Duration.ofMillis(200);

    final List<String> writers = new ArrayList<>();

    /** Gives all values that a reader has received, one in each line. */
    final Map<String, Supplier<String>> readers = new TreeMap<>();

    /** Gives the error that has ended a client, if any. */
    final Map<String, Supplier<Optional<String>>> failures = new TreeMap<>();

    private final JavaClients java;
    private final List<Runnable> stops = new ArrayList<>();

    LastingClients(String bootstrap) {
        java = new JavaClients(bootstrap);
    }

    private interface Loop {
        void run() throws InterruptedException;
    }

    void startJava(Path stateDirectory) {
        writers.addAll(List.of("java-idempotent", "java-transactional"));
        start("java-idempotent", () -> write("java-idempotent"));
        start("java-transactional", () -> transact("java-transactional"));
        for (String protocol : List.of("classic", "consumer")) {
            Queue<String> received = reader("java-" + protocol);
            start("java-" + protocol, () -> read("java-" + protocol, protocol, received));
        }
        for (String guarantee : List.of(StreamsConfig.AT_LEAST_ONCE, StreamsConfig.EXACTLY_ONCE_V2)) {
            startStreams("streams-" + guarantee, guarantee, stateDirectory);
        }
    }

    private Queue<String> reader(String name) {
        Queue<String> received = new ConcurrentLinkedQueue<>();
        readers.put(name, () -> String.join("\n", received));
        return received;
    }

    private void start(String name, Loop loop) {
        var failure = new AtomicReference<>(Optional.<String>empty());
        failures.put(name, failure::get);
        Thread thread = Thread.ofPlatform().daemon().start(() -> {
            try {
                loop.run();
            } catch (InterruptedException | RuntimeException e) {
                failure.set(Optional.of(e + ", " + e.getCause()));
            }
        });
        stops.add(thread::interrupt);
    }

    private void write(String name) throws InterruptedException {
        try (var producer = java.producer()) {
            while (true) {
                var _ = producer.send(new ProducerRecord<>(name, "x"));
                Thread.sleep(PAUSE);
            }
        }
    }

    private void transact(String name) throws InterruptedException {
        try (var producer = java.producer(Map.of("transactional.id", name, "max.block.ms", Region.LIMIT.toMillis()))) {
            producer.initTransactions();
            while (true) {
                producer.beginTransaction();
                try {
                    var _ = producer.send(new ProducerRecord<>(name, "x"));
                    producer.commitTransaction();
                } catch (InterruptException e) {
                    throw e;
                } catch (KafkaException e) {
                    System.out.println(name + " aborts after: " + e);
                    producer.abortTransaction();
                }
                Thread.sleep(PAUSE);
            }
        }
    }

    private void read(String name, String protocol, Queue<String> received) {
        try (var consumer =
                java.consumer(Map.of("group.id", name, "group.protocol", protocol, "enable.auto.commit", true))) {
            consumer.subscribe(List.of(INPUT));
            while (true) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> received.add(record.value()));
            }
        }
    }

    private void startStreams(String name, String guarantee, Path stateDirectory) {
        Queue<String> received = reader(name);
        var builder = new StreamsBuilder();
        builder.stream(INPUT, Consumed.with(Serdes.String(), Serdes.String()))
                .peek((_, value) -> received.add(value))
                .to(name, Produced.with(Serdes.String(), Serdes.String()));
        var streams = new KafkaStreams(
                builder.build(),
                new StreamsConfig(Map.of(
                        "application.id",
                        name,
                        "bootstrap.servers",
                        java.bootstrap(),
                        "processing.guarantee",
                        guarantee,
                        "commit.interval.ms",
                        1_000,
                        "state.dir",
                        stateDirectory.toString())));
        var failure = new AtomicReference<>(Optional.<String>empty());
        failures.put(name, failure::get);
        streams.setUncaughtExceptionHandler(e -> {
            failure.set(Optional.of(e + ", " + e.getCause()));
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        streams.start();
        stops.add(() -> streams.close(Duration.ofSeconds(5)));
    }

    /** @param kind idempotent, transactional, or a group protocol */
    void startLibrdkafka(String version, Path python, String kind) {
        String name = "librdkafka-" + version + '-' + kind;
        ForkedCommand.Running running = ForkedCommand.of(
                        python.toString(), "lasting_client.py", kind, name, java.bootstrap())
                .directory(Checkout.module().resolve("src/test/python"))
                .start();
        if (kind.equals("idempotent") || kind.equals("transactional")) {
            writers.add(name);
        } else {
            readers.put(name, running::outSoFar);
        }
        failures.put(
                name,
                () -> running.process().isAlive()
                        ? Optional.empty()
                        : running.errSoFar().lines().reduce((_, last) -> last));
        stops.add(() -> running.process().destroyForcibly());
    }

    @Override
    public void close() {
        stops.forEach(Runnable::run);
    }
}
