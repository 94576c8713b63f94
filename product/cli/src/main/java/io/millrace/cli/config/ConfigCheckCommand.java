package io.millrace.cli.config;

import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.PropertiesFile;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace config check}. */
@Command(
        name = "check",
        header = "Tell what each key of a server.properties does in Millrace.",
        description = """
        Reads a broker's file of Apache Kafka 2.0 to 4.4, Strimzi, Confluent or Millrace. Needs no broker, and prints no
        passwords. The exit code is 1 if a key is invalid.\
        """,
        footer = """
        Examples:
          millrace config check /etc/kafka/server.properties
          millrace config check server.properties --json\
        """)
final class ConfigCheckCommand extends ResultCommand {
    @Parameters(paramLabel = "FILE", description = "The properties file.")
    Path file = Path.of("");

    @Override
    public Integer call() {
        List<KeyVerdict> verdicts = PropertiesCheck.check(PropertiesFile.read("config check", file));
        if (json) {
            verdicts.forEach(verdict -> printJson(JsonText.object(
                    "key", verdict.key(), "status", verdict.status().text(), "advice", verdict.advice())));
        } else {
            printTable(verdicts);
        }
        return verdicts.stream().anyMatch(KeyVerdict::isInvalid) ? ExitCode.FAILED : ExitCode.DONE;
    }

    private void printTable(List<KeyVerdict> verdicts) {
        var table = new Table("KEY", "STATUS", "ADVICE");
        verdicts.forEach(verdict -> table.row(verdict.key(), verdict.status().text(), verdict.advice()));
        String counts = Arrays.stream(KeyVerdict.Status.values())
                .map(status -> status.text() + ": "
                        + verdicts.stream()
                                .filter(verdict -> verdict.status() == status)
                                .count())
                .collect(Collectors.joining(", "));
        print(table.text() + '\n' + counts + '\n');
    }
}
