package io.millrace.cli.connector;

import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.ConnectorReport;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.output.JsonText;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base of the commands for connectors. */
abstract class ConnectorSubcommand extends ResultCommand {
    @Mixin
    ClientOptions client = new ClientOptions();

    @Option(
            names = "--workers",
            paramLabel = "GROUP",
            order = SHARED_OPTION,
            description = "The group of workers, if there are several.")
    @Nullable
    String workers;

    abstract void run(ConnectorClient connectors);

    @Override
    public Integer call() {
        try (var connectors = new ConnectorClient(client, workers)) {
            run(connectors);
        }
        return ExitCode.DONE;
    }

    /** The fields that all commands print for a connector. */
    static Map<String, @Nullable Object> fields(ConnectorList.Row row) {
        ConnectorReport.Connector connector = row.connector();
        return JsonText.object(
                "name", connector.name(),
                "workers", row.workers(),
                "type", connector.type(),
                "state", row.verdict().state(),
                "problem", nullIfEmpty(row.verdict().problem()),
                "nextStep", nullIfEmpty(row.verdict().action()),
                "tasks", connector.tasks().size(),
                "runningTasks", row.runningTasks(),
                "lag", lag(row),
                "skippedRecords", connector.skipped().records(),
                "deadLetters", connector.skipped().deadLetters(),
                "restarts", connector.history().restarts(),
                "lastError", nullIfEmpty(connector.history().lastError()));
    }

    /** Empty if the connector has skipped no record. */
    static String skipped(ConnectorList.Row row) {
        ConnectorReport.Skipped skipped = row.connector().skipped();
        return skipped.equals(ConnectorReport.Skipped.NONE)
                ? ""
                : "Skipped records: " + skipped.records() + ". Dead letters: " + skipped.deadLetters() + '.';
    }

    static @Nullable Long lag(ConnectorList.Row row) {
        return row.lag() == ConnectorReport.UNKNOWN ? null : row.lag();
    }

    static @Nullable String nullIfEmpty(String text) {
        return text.isEmpty() ? null : text;
    }

    final void printState(ConnectorList.Row row) {
        printTextOrJson(
                "Connector '" + row.connector().name() + "' is " + row.verdict().state() + ".\n", fields(row));
    }
}
