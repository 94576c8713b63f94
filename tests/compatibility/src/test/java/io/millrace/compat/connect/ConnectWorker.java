package io.millrace.compat.connect;

import io.millrace.compat.Checkout;
import io.millrace.compat.FreePort;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Apache Kafka's worker in distributed mode, with the file connectors. Tests control it through its REST API. */
final class ConnectWorker implements AutoCloseable {
    private final int port = FreePort.next();
    private final StartedProgram program;
    private final ConnectApi api;

    private ConnectWorker(StartedBroker broker, Map<String, String> settings) {
        program = StartedProgram.java(
                broker.home().resolve("connect.log"),
                Checkout.classpath("kafka-connect"),
                "org.apache.kafka.connect.cli.ConnectDistributed",
                List.of(writeSettings(broker, settings).toString()));
        api = new ConnectApi(port, program::isAlive, program::log);
    }

    /** Has the converters of the {@code connect-distributed.properties} that Apache Kafka ships. */
    static ConnectWorker withDefaults(StartedBroker broker) {
        String json = "org.apache.kafka.connect.json.JsonConverter";
        return new ConnectWorker(broker, Map.of("key.converter", json, "value.converter", json));
    }

    static ConnectWorker withExactlyOnceSources(StartedBroker broker) {
        var settings = new TreeMap<>(Map.of(
                "key.converter", "org.apache.kafka.connect.storage.StringConverter",
                "value.converter", "org.apache.kafka.connect.storage.StringConverter",
                "exactly.once.source.support", "enabled",
                "consumer.isolation.level", "read_committed",
                "offset.flush.interval.ms", "1000"));
        // After a kill, the group soon removes the old worker, and its tasks restart without delay.
        settings.putAll(Map.of(
                "session.timeout.ms", "6000",
                "heartbeat.interval.ms", "1000",
                "consumer.session.timeout.ms", "6000",
                "consumer.heartbeat.interval.ms", "1000",
                "scheduled.rebalance.max.delay.ms", "0",
                "reconnect.backoff.max.ms", "200"));
        return new ConnectWorker(broker, settings);
    }

    private Path writeSettings(StartedBroker broker, Map<String, String> chosen) {
        var settings = new TreeMap<>(chosen);
        settings.putAll(Map.of(
                "bootstrap.servers",
                broker.bootstrap(),
                "listeners",
                "http://127.0.0.1:" + port,
                "plugin.discovery",
                "service_load",
                "group.id",
                "connect"));
        for (var topic : List.of("config", "offset", "status")) {
            settings.put(topic + ".storage.topic", "connect-" + topic);
            settings.put(topic + ".storage.replication.factor", "1");
        }
        try {
            return Files.write(
                    broker.home().resolve("connect.properties"),
                    settings.entrySet().stream()
                            .map(e -> e.getKey() + "=" + e.getValue())
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    ConnectApi api() {
        return api;
    }

    /** Kills the worker with SIGKILL, and starts it again. */
    void killAndRestart() {
        program.kill();
        program.start();
    }

    @Override
    public void close() {
        program.close();
        api.close();
    }
}
