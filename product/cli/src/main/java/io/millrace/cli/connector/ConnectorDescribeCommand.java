package io.millrace.cli.connector;

import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.ConnectorReport;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.system.Amounts;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace connector describe}. */
@Command(
        name = "describe",
        header = "Show the state, tasks and configuration of a connector.",
        description =
                "Passwords are shown as [hidden]. 'create --replace' accepts the output of --json, and keeps them.",
        footer = """
            Example:
              millrace connector describe shop-db\
            """)
final class ConnectorDescribeCommand extends ConnectorSubcommand {
    @Parameters(paramLabel = "NAME", description = "The connector.")
    String name = "";

    @Override
    void run(ConnectorClient connectors) {
        ConnectorList.Row row = connectors.require(name);
        ConnectorReport.Connector connector = row.connector();
        Map<String, @Nullable Object> object = fields(row);
        object.put("consumerGroup", nullIfEmpty(connector.consumerGroup()));
        object.put(
                "taskStates",
                connector.tasks().stream()
                        .map(task -> JsonText.object(
                                "id",
                                task.id(),
                                "state",
                                state(row, task),
                                "worker",
                                nullIfEmpty(task.worker()),
                                "error",
                                nullIfEmpty(task.error())))
                        .toList());
        object.put("config", connector.config());
        printTextOrJson(summary(row) + tasks(row) + config(connector), object);
    }

    private static String summary(ConnectorList.Row row) {
        ConnectorReport.Connector connector = row.connector();
        ConnectorReport.History history = connector.history();
        var text = new StringBuilder();
        line(text, "Connector", connector.name() + " (" + connector.type() + ')');
        line(text, "Workers", row.workers());
        line(text, "State", row.verdict().state());
        line(text, "Problem", row.verdict().problem());
        line(text, "Next step", row.verdict().action());
        line(text, "Group", connector.consumerGroup());
        line(text, "Lag", Objects.toString(lag(row), ""));
        line(text, "Errors", skipped(row));
        line(text, "Restarts", history.restarts() == 0 ? "" : Integer.toString(history.restarts()));
        if (!history.lastError().isEmpty()
                && !history.lastError().equals(row.verdict().problem())) {
            line(text, "Last error", Amounts.duration(history.failedMs()) + " ago: " + history.lastError());
        }
        return text.toString();
    }

    private static void line(StringBuilder text, String label, String value) {
        if (!value.isEmpty()) {
            text.append(String.format(Locale.ROOT, "%-12s%s\n", label + ':', Table.printable(value)));
        }
    }

    private static String state(ConnectorList.Row row, ConnectorReport.Part task) {
        return row.verdict().lacksWorker() && !task.hasFailed()
                ? "unknown"
                : task.state().toLowerCase(Locale.ROOT);
    }

    private static String tasks(ConnectorList.Row row) {
        var table = new Table("TASK", "STATE", "WORKER", "ERROR");
        row.connector()
                .tasks()
                .forEach(task ->
                        table.row(task.id(), state(row, task), nullIfEmpty(task.worker()), nullIfEmpty(task.error())));
        return row.connector().tasks().isEmpty() ? "" : '\n' + table.text();
    }

    private static String config(ConnectorReport.Connector connector) {
        var table = new Table("KEY", "VALUE");
        connector.config().forEach((key, value) -> table.row(key, value.replaceAll("\\s*\\R\\s*", " ")));
        return '\n'
                + (connector.config().isEmpty()
                        ? "The configuration needs the operation DESCRIBE_CONFIGS on the cluster.\n"
                        : table.text());
    }
}
