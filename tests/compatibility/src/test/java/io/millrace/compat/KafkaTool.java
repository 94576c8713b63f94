package io.millrace.compat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs Apache Kafka's command line tools. They share a class data archive, because loading classes takes most of their time. */
public final class KafkaTool {
    private static final Path ARCHIVE = createArchive();

    private KafkaTool() {}

    public static ForkedCommand command(String mainClass, String... arguments) {
        return command(mainClass, List.of(arguments));
    }

    public static ForkedCommand command(String mainClass, List<String> arguments) {
        return java("-XX:SharedArchiveFile=" + ARCHIVE, mainClass, arguments);
    }

    private static Path createArchive() {
        Path archive = Checkout.moduleTarget().resolve("kafka-tools.jsa");
        try (var broker = StartedBroker.start("kafka-tools", Map.of())) {
            var arguments = List.of("--bootstrap-server", broker.bootstrap(), "--create", "--topic", "any");
            java("-XX:ArchiveClassesAtExit=" + archive, "org.apache.kafka.tools.TopicCommand", arguments)
                    .run()
                    .assertSucceeded();
        }
        return archive;
    }

    private static ForkedCommand java(String archiveOption, String mainClass, List<String> arguments) {
        var command = new ArrayList<>(List.of(
                Checkout.java(),
                archiveOption,
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "--enable-native-access=ALL-UNNAMED",
                "-Dlog4j2.level=ERROR",
                "-cp",
                Checkout.classpath("kafka-tools"),
                mainClass));
        command.addAll(arguments);
        return ForkedCommand.of(command);
    }
}
