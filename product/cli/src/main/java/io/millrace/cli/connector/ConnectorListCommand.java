package io.millrace.cli.connector;

import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.ConnectorReport;
import io.millrace.cli.output.Table;
import io.millrace.system.Amounts;
import picocli.CommandLine.Command;

/** {@code millrace connector list}. */
@Command(name = "list", header = "List the connectors with their state, lag and last error.", footer = """
        Examples:
          millrace connector list
          millrace connector list --json\
        """)
final class ConnectorListCommand extends ConnectorSubcommand {
    private static final int ERROR_CHARS_MAX = 100;

    @Override
    void run(ConnectorClient connectors) {
        ConnectorList all = connectors.list();
        if (json) {
            all.rows().forEach(row -> printJson(fields(row)));
        } else if (all.rows().isEmpty()) {
            print("There are no connectors. "
                    + (all.activeWorkers().isEmpty()
                            ? "Start a worker with 'millrace connect'.\n"
                            : "Create one with 'millrace connector create FILE'.\n"));
        } else {
            boolean hasSeveralGroups = all.rows().stream()
                            .map(ConnectorList.Row::workers)
                            .distinct()
                            .count()
                    > 1;
            var table = new Table("CONNECTOR", "TYPE", "STATE", "TASKS", "LAG", "LAST ERROR");
            all.rows()
                    .forEach(row -> table.row(
                            row.connector().name() + (hasSeveralGroups ? " (" + row.workers() + ')' : ""),
                            row.connector().type(),
                            row.verdict().state(),
                            row.runningTasks() + "/" + row.connector().tasks().size(),
                            lag(row),
                            nullIfEmpty(lastError(row))));
            print(table.text());
        }
    }

    private static String lastError(ConnectorList.Row row) {
        ConnectorReport.History history = row.connector().history();
        String error = row.verdict().hasProblem() || history.lastError().isEmpty()
                ? row.verdict().problem()
                : Amounts.duration(history.failedMs()) + " ago: " + history.lastError();
        String text = row.verdict().hasProblem() ? error : (skipped(row) + ' ' + error).strip();
        return text.length() <= ERROR_CHARS_MAX ? text : text.substring(0, ERROR_CHARS_MAX) + "...";
    }
}
