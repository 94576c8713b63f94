package io.millrace.compat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Apache Kafka 4.4 as a single node, with broker and controller in one process. Its configuration is the default except
 * for addresses, directories and the replication factors that a single node requires. Like Millrace's first broker, it
 * has node id 0.
 */
final class ApacheKafkaProgram implements BrokerProgram {
    private static final String CLUSTER_ID = "bWlsbHJhY2UtY29tcGF0MQ";
    private static final String NODE_ID = "node.id";

    /** Returns the settings that make a node a further broker in the cluster of the node with this folder. */
    static Map<String, String> joining(Path firstHome, int nodeId) {
        return Map.of(
                NODE_ID,
                Integer.toString(nodeId),
                "process.roles",
                "broker",
                "controller.quorum.voters",
                "0@127.0.0.1:" + controllerPort(firstHome));
    }

    @Override
    public void prepare(Path home, int port, Map<String, String> settings) throws IOException {
        var properties = new TreeMap<>(defaultSettings(home, port));
        properties.putAll(settings);
        if (settings.containsKey(NODE_ID)) {
            properties.put("listeners", properties.get("advertised.listeners"));
        }
        properties.put(BrokerProgram.LOG_DIRS, BrokerProgram.logDirs(home, settings));
        var file = home.resolve("server.properties");
        Files.write(
                file,
                properties.entrySet().stream()
                        .map(e -> e.getKey() + "=" + e.getValue())
                        .toList());
        Files.writeString(home.resolve("log4j2.xml"), LOG_CONFIGURATION);
        var firstLogDir =
                Path.of(String.valueOf(properties.get(BrokerProgram.LOG_DIRS)).split(",", -1)[0]);
        if (!Files.exists(firstLogDir.resolve("meta.properties"))) {
            if (settings.containsKey(BrokerProgram.LOG_DIRS) || settings.containsKey(NODE_ID)) {
                format(file);
            } else {
                formatFromTemplate(home, file);
            }
        }
    }

    private static Map<String, String> defaultSettings(Path home, int port) {
        int controllerPort = controllerPort(home);
        var broker = "PLAINTEXT://127.0.0.1:" + port;
        var controller = "CONTROLLER://127.0.0.1:" + controllerPort;
        var defaults = new LinkedHashMap<String, String>();
        defaults.put("process.roles", "broker,controller");
        defaults.put(NODE_ID, "0");
        defaults.put("controller.quorum.voters", "0@127.0.0.1:" + controllerPort);
        defaults.put("listeners", broker + "," + controller);
        defaults.put("advertised.listeners", broker);
        defaults.put("controller.listener.names", "CONTROLLER");
        defaults.put("inter.broker.listener.name", "PLAINTEXT");
        defaults.put("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT");
        defaults.put("log.dirs", home.resolve("data").toString());
        defaults.put("metric.reporters", "io.millrace.compat.oracle.TelemetryReceiver");
        defaults.put("offsets.topic.replication.factor", "1");
        defaults.put("transaction.state.log.replication.factor", "1");
        defaults.put("transaction.state.log.min.isr", "1");
        defaults.put("share.coordinator.state.topic.replication.factor", "1");
        defaults.put("share.coordinator.state.topic.min.isr", "1");
        return defaults;
    }

    /** The controller's port must stay the same across restarts, so a file beside the data stores it. */
    private static int controllerPort(Path home) {
        var file = home.resolve("controller.port");
        try {
            if (!Files.exists(file)) {
                Files.writeString(file, Integer.toString(FreePort.next()));
            }
            return Integer.parseInt(Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Formatting starts a JVM. Its result does not depend on the port, so later brokers get a copy of the first result.
     */
    private static synchronized void formatFromTemplate(Path home, Path serverProperties) throws IOException {
        var template = Checkout.moduleTarget().resolve("apache-kafka-formatted");
        if (Files.exists(template)) {
            copyTree(template, home.resolve("data"));
            return;
        }
        format(serverProperties);
        copyTree(home.resolve("data"), template);
    }

    private static void format(Path serverProperties) {
        var java = new ArrayList<>(javaCommand("-Dlog4j2.level=WARN"));
        java.addAll(List.of("kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", serverProperties.toString()));
        ForkedCommand.of(java).run().assertSucceeded();
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (var tree = Files.walk(from)) {
            for (var path : tree.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }

    @Override
    public List<String> command(Path home, Address address, Map<String, String> settings) {
        var command = new ArrayList<>(javaCommand("-Dlog4j2.configurationFile=" + home.resolve("log4j2.xml")));
        command.addAll(List.of("kafka.Kafka", home.resolve("server.properties").toString()));
        return command;
    }

    private static List<String> javaCommand(String logging) {
        return Checkout.quickJava(
                "-Xmx512m",
                logging,
                "-cp",
                Checkout.classpath("apache-kafka") + File.pathSeparator + Checkout.testClasses());
    }

    @Override
    public Pattern readyLine(Address address) {
        return Pattern.compile("Kafka Server started");
    }

    /** None: Apache Kafka is the reference, and it logs stack traces for many invalid requests. */
    @Override
    public List<Pattern> forbiddenLines() {
        return List.of();
    }

    private static final String LOG_CONFIGURATION = """
            <Configuration><Appenders>
            <Console name="out"><PatternLayout pattern="[%d] %p %m (%c)%n"/></Console>
            </Appenders><Loggers>
            <Logger name="kafka.server.KafkaRaftServer" level="INFO"/>
            <Root level="WARN"><AppenderRef ref="out"/></Root>
            </Loggers></Configuration>
            """;
}
