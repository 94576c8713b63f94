package io.millrace.cli.table;

import io.millrace.api.connector.ConnectorChange;
import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.SubmittedTable;
import io.millrace.api.table.TableList;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.connector.ConnectorClient;
import io.millrace.metadata.state.StoredTable;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.AuthorizationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace table delete}. */
@Command(
        name = "delete",
        header = "Stop a table, and remove it from the cluster.",
        description =
                "Its files stay, and so does a table in an outside catalogue. 'millrace table create' with the same location continues it.",
        footer = """

                Example:
                  millrace table delete orders\
                """)
final class TableDeleteCommand extends AdminCommand {
    @Parameters(paramLabel = "NAME", description = "The table.")
    String name = "";

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Override
    protected void run(Admin admin) {
        StoredTable table = TableList.find(operations(admin), name).orElseThrow(() -> CliException.tableNotFound(name));
        if (!isConfirmed(
                confirmation,
                () -> "This stops the table " + name
                        + ", and removes it from the cluster's catalogue. Its files stay.")) {
            return;
        }
        submitted(admin).forEach(row -> {
            try (var connectors = new ConnectorClient(client, row.workers())) {
                connectors.change(
                        new ConnectorChange(row.workers(), row.connector().name(), ConnectorChange.DELETE, Map.of()));
            }
        });
        TableRemoval.remove(admin, name, this::warn);
        printResult(
                "Deleted the table " + name + ". Its files stay in "
                        + table.place().location() + '.',
                "name",
                name,
                "deleted",
                true,
                "location",
                table.place().location());
    }

    /** A worker would create the table again. */
    private List<ConnectorList.Row> submitted(Admin admin) {
        try {
            return ConnectorList.find(operations(admin)).stream()
                    .filter(row -> SubmittedTable.writes(row.connector(), name))
                    .toList();
        } catch (AuthorizationException denied) {
            return List.of(); // the broker refuses this user the deletion of a submitted table
        }
    }
}
