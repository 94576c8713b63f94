package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/**
 * Configures brokers of Apache Kafka or of one version of Millrace, and returns the commands that start them. Every benchmark starts its brokers so.
 *
 * @param name the column in a table of results
 * @param root a built clone
 * @param tls whether a single broker of Millrace has a second listener with TLS
 */
record BrokerProgram(String name, Path root, boolean tls) {
    /** Ports that a cluster may use: one for each broker, one for each of Kafka's controllers, and one for TLS. */
    static final int PORTS = 10;

    private static final int CONTROLLER_PORT_DISTANCE = 5;
    private static final String KAFKA = "Kafka";
    private static final String MILLRACE = "Millrace";

    /** One broker of a cluster whose ports follow each other. */
    record Place(Path directory, int firstPort, int index, int brokers) {
        int port() {
            return firstPort + index;
        }

        int tlsPort() {
            return firstPort + PORTS - 1;
        }

        Path data() {
            return directory.resolve("data-" + index);
        }
    }

    static BrokerProgram millrace(boolean tls) {
        return new BrokerProgram(MILLRACE, Options.path("clone"), tls);
    }

    /** Returns the programs that --servers and --baseline select. */
    static List<BrokerProgram> selected() {
        var all = new ArrayList<>(List.of(new BrokerProgram(KAFKA, Options.path("clone"), false), millrace(false)));
        if (!Options.text("baseline").isEmpty()) {
            all.add(new BrokerProgram("Baseline", Options.path("baseline"), false));
        }
        return all.stream()
                .filter(program -> Options.selects("servers", program.name))
                .toList();
    }

    /** Returns a table with a column for each program, and with the ratios of Millrace to the others. */
    static ResultTable table(List<BrokerProgram> programs) {
        List<String> names = programs.stream().map(BrokerProgram::name).toList();
        return new ResultTable(
                names,
                names.stream()
                        .filter(name -> names.contains(MILLRACE) && !name.equals(MILLRACE))
                        .map(name -> new ResultTable.Ratio(MILLRACE, name))
                        .toList());
    }

    boolean isKafka() {
        return name.equals(KAFKA);
    }

    /** Prepares a new broker, and returns the command that starts and restarts it. */
    List<String> command(Place place) throws IOException, InterruptedException {
        return isKafka() ? kafkaCommand(place) : millraceCommand(place);
    }

    private List<String> millraceCommand(Place place) {
        String listeners = "PLAINTEXT://127.0.0.1:" + place.port() + (tls ? ",SSL://127.0.0.1:" + place.tlsPort() : "");
        var command = new ArrayList<>(List.of(root.resolve("millrace").toString(), "start"));
        command.addAll(List.of("--data", place.data().toString(), "--listen", listeners));
        if (place.index() > 0) {
            command.addAll(List.of("--join", "127.0.0.1:" + place.firstPort()));
        }
        return command;
    }

    /** Kafka has its default settings and the JVM options of its start script. It only deletes the files of topics sooner. */
    private List<String> kafkaCommand(Place place) throws IOException, InterruptedException {
        String voters = IntStream.range(0, place.brokers())
                .mapToObj(id -> id + "@127.0.0.1:" + (place.firstPort() + CONTROLLER_PORT_DISTANCE + id))
                .collect(Collectors.joining(","));
        String settings = """
                process.roles=broker,controller
                node.id=%d
                controller.quorum.voters=%s
                controller.listener.names=CONTROLLER
                listeners=PLAINTEXT://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d
                log.dirs=%s
                log.initial.task.delay.ms=100
                log.segment.delete.delay.ms=100
                """.formatted(
                        place.index(), voters, place.port(), place.port() + CONTROLLER_PORT_DISTANCE, place.data());
        String file = Files.writeString(place.directory().resolve(place.index() + ".properties"), settings)
                .toString();
        String classpath =
                Files.readString(root.resolve("tests/compatibility/classpaths/apache-kafka/target/classpath"));
        String java = ServerProcesses.jdkTool("java");
        ServerProcesses.run(
                java,
                "-cp",
                classpath,
                "kafka.tools.StorageTool",
                "format",
                "-t",
                Uuid.ONE_UUID.toString(),
                "-c",
                file);
        return List.of(
                java,
                "-Xms1G",
                "-Xmx1G",
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=20",
                "-XX:InitiatingHeapOccupancyPercent=35",
                "-XX:+ExplicitGCInvokesConcurrent",
                "-Dcom.sun.management.jmxremote=true",
                "-Dlog4j2.level=INFO",
                "-cp",
                classpath,
                "kafka.Kafka",
                file);
    }
}
