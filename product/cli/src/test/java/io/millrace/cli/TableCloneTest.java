package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Writes a table from a copy of its cluster's data directory. */
@Tag("system")
@Timeout(300)
class TableCloneTest {
    @TempDir
    Path files;

    private BrokerServer start(String name) throws IOException {
        return InProcessCommands.broker(files.resolve(name), Map.of());
    }

    private List<Path> filesIn(String name) throws IOException {
        try (Stream<Path> all = Files.walk(files.resolve(name))) {
            return all.sorted().toList();
        }
    }

    private InProcessCommands produce(BrokerServer broker, int number) throws IOException {
        InProcessCommands cluster = InProcessCommands.of(broker);
        cluster.run("produce orders --file " + Files.writeString(files.resolve("in"), "{\"n\":" + number + "}\n"));
        return cluster;
    }

    @Test
    void takesOverATableInTheDefaultLocationOnlyIfTheCommandNamesIt() throws IOException {
        Path directory = Path.of("millrace-tables").toAbsolutePath();
        String create = "table create taken --topic orders --once";
        try (BrokerServer broker = start("original")) {
            InProcessCommands cluster = produce(broker, 1);
            cluster.run(create);
            produce(broker, 2).run(create);
            cluster.run("table delete taken");
            String option = "--location file://" + directory.resolve("taken");
            assertThat(cluster.run(ExitCode.FAILED, create)).contains("already has a table", option);
            assertThat(cluster.run(create + ' ' + option)).contains("2 row(s)");
        } finally {
            Utils.delete(directory.toFile());
        }
    }

    @Test
    void refusesADefaultLocationThatItCannotRead() throws IOException {
        Path directory = Path.of("millrace-tables").toAbsolutePath();
        try (BrokerServer broker = start("original")) {
            Files.createDirectories(directory.resolve("unreadable/metadata/millrace.latest"));

            assertThat(produce(broker, 1).run(ExitCode.FAILED, "table create unreadable --topic orders --once"))
                    .contains("Cannot check whether", "--location file://" + directory.resolve("unreadable"));
        } finally {
            Utils.delete(directory.toFile());
        }
    }

    @Test
    void copyChangesNoFileUntilItTakesTheTableOverAndThenTheOriginalChangesNone() throws IOException {
        String create = "table create orders --once --column n=long --location " + files.resolve("table");
        try (BrokerServer original = start("original")) {
            produce(original, 1).run(create);
        }
        try (BrokerServer restarted = start("original")) {
            produce(restarted, 2).run(create);
        }
        for (Path file : filesIn("original")) {
            Files.copy(
                    file,
                    files.resolve("copy").resolve(files.resolve("original").relativize(file)));
        }
        List<Path> before = filesIn("table");
        try (BrokerServer broker = start("copy")) {
            InProcessCommands copy = produce(broker, 3);
            assertThat(copy.run(ExitCode.FAILED, create))
                    .contains("copied or moved data directories", "millrace table delete orders");
            assertThat(filesIn("table")).isEqualTo(before);

            copy.run("table delete orders");
            copy.run(create);
            assertThat(copy.run("sql --json", "SELECT list(n ORDER BY n) AS n FROM iceberg.orders"))
                    .contains("[1,2,3]");
        }
        List<Path> taken = filesIn("table");
        try (BrokerServer original = start("original")) {
            assertThat(produce(original, 4).run(ExitCode.FAILED, create)).contains("has taken over the files");
            assertThat(filesIn("table")).isEqualTo(taken);
        }
    }
}
