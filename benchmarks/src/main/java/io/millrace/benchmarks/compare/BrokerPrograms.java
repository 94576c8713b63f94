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
 * Configures brokers of Apache Kafka and of Millrace, and returns the commands that start them.
 *
 * @param root a built clone
 */
record BrokerPrograms(Path root) {
    private static final int CONTROLLER_PORT_DISTANCE = 5;

    /** One broker of a cluster whose ports follow each other. */
    record Place(Path directory, int firstPort, int index, int brokers) {
        int port() {
            return firstPort + index;
        }

        Path data() {
            return directory.resolve("data-" + index);
        }
    }

    List<String> millrace(Place place) {
        var command = new ArrayList<>(List.of(
                root.resolve("packages/distribution/target/millrace/bin/millrace")
                        .toString(),
                "start"));
        command.addAll(List.of("--data", place.data().toString(), "--listen", "127.0.0.1:" + place.port()));
        if (place.index() > 0) {
            command.addAll(List.of("--join", "127.0.0.1:" + place.firstPort()));
        }
        return command;
    }

    /** Kafka has its default settings and the JVM options of its start script. It only deletes the files of topics sooner. */
    List<String> kafka(Place place) throws IOException, InterruptedException {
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
