package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.cli.command.ExitCode;
import io.millrace.cli.migration.LocalCluster;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands in JVMs of their own, with a heap that is smaller than one record of each partition. */
@Tag("system")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LargeRecordCommandsTest {
    private static final int PARTITIONS = 8;
    private static final int RECORD_BYTES = 12 << 20;
    private static final String HEAP = "-Xmx88m";

    private Path directory;
    private LocalCluster cluster;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        directory = data;
        cluster = new LocalCluster(
                data.resolve("broker"), Map.of("message.max.bytes", "20000000", "durability", "memory"));
        cluster.run("topic create large --partitions " + PARTITIONS);
        String value = "x".repeat(RECORD_BYTES);
        try (var producer = cluster.producer(Map.of("max.request.size", 2 * RECORD_BYTES))) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(new ProducerRecord<>("large", partition, "k", value))
                        .get();
            }
        }
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    /** Returns stderr. */
    private String run(int exitCode, Path output, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                HEAP,
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(List.of(arguments));
        if (!arguments[0].equals("log")) {
            command.addAll(List.of("--timeout", "60", "--bootstrap", cluster.bootstrap()));
        }
        Path errors = directory.resolve("stderr");
        Process process = new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        try {
            int actual = process.waitFor();
            assertThat(actual).as(Files.readString(errors)).isEqualTo(exitCode);
            return Files.readString(errors);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void backsUpRestoresAndPrintsLargeRecords() throws Exception {
        Path output = directory.resolve("stdout");
        String backup = directory.resolve("large.backup").toString();

        run(
                ExitCode.DONE,
                output,
                "log",
                "dump",
                directory.resolve("broker/topics/large-0").toString(),
                "--records",
                "--json");
        assertThat(Files.size(output)).isGreaterThan(RECORD_BYTES);
        run(ExitCode.DONE, output, "backup", backup, "--topic", "large");
        cluster.run("topic delete large");
        run(ExitCode.DONE, output, "restore", backup, "--verify");
        assertThat(output).content().contains("Verified all records: 8 are equal");
        run(ExitCode.DONE, output, "consume", "large", "--until-end", "--json");

        assertThat(Files.size(output)).isGreaterThan((long) PARTITIONS * RECORD_BYTES);
    }

    @Test
    void failsIfTheOutputDoesNotFitOnTheDisk() throws Exception {
        var full = new File("/dev/full");
        assumeTrue(full.exists());
        cluster.produce("small", "a");

        assertThat(run(ExitCode.FAILED, full.toPath(), "consume", "small", "--until-end"))
                .contains("The output is incomplete");
    }
}
