package io.millrace.cli.apply;

import io.millrace.api.connector.SubmittedTable;
import io.millrace.api.table.TableList;
import io.millrace.cli.apply.cluster.ClusterStateReader;
import io.millrace.cli.apply.file.ExportDocument;
import io.millrace.cli.apply.plan.ActualState;
import io.millrace.cli.apply.plan.Prefixes;
import io.millrace.cli.apply.plan.Resources;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.registry.RegistryConnection;
import io.millrace.cli.registry.RegistryOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace export}. */
@Command(
        name = "export",
        header = "Print topics, access, schemas and connectors as YAML.",
        description = """
        The file has topics, queues, ACLs, users and their groups, quotas, limits, schemas,
        connectors, and submitted queries and tables, for 'millrace apply'. It has no records,
        offsets or passwords: 'millrace backup' saves records and offsets. A query in the
        foreground is a client, of which the cluster has only the offsets. If you may not see
        everything, or a table is not submitted, the file says what it lacks, and the exit
        code is 1.\
        """,
        footer = """
        Examples:
          millrace export > cluster.yaml
          millrace export --json | jq '.topics | keys'\
        """)
public final class ExportCommand extends AdminCommand {
    @Mixin
    RegistryOptions registry = new RegistryOptions();

    @Option(
            names = "--submitted-only",
            description = "Leave out the tables that are not submitted, instead of failing.")
    boolean submittedOnly;

    @Override
    protected void run(Admin admin) {
        ActualState state;
        try (RegistryConnection schemas = registry.open(client)) {
            state = ClusterStateReader.read(admin, schemas.client(), Optional.empty(), new Resources(), Prefixes.ALL);
        }
        if (!submittedOnly) {
            state = withUnsubmittedTables(admin, state);
        }
        if (json) {
            printJson(new LinkedHashMap<>(ExportDocument.of(state)));
            ExportDocument.omissions(state).forEach(this::warn); // JSON has no comments
        } else {
            print(ExportDocument.yaml(state));
        }
        if (!state.traits().inactiveGroups().isEmpty()) {
            warn("The ACLs for these inactive groups match no client here, but would in another cluster: "
                    + String.join(", ", new TreeSet<>(state.traits().inactiveGroups())) + '.');
        }
        if (!state.gaps().isEmpty()) {
            throw CliException.failed("The export is incomplete.\n" + String.join("\n", state.gaps()));
        }
    }

    /** Adds a gap for the tables that no connector writes. Another gap may hide their connectors. */
    private ActualState withUnsubmittedTables(Admin admin, ActualState state) {
        List<String> tables = TableList.all(operations(admin)).stream()
                .map(TableList.Row::name)
                .filter(table -> state.resources().connectors().values().stream()
                        .noneMatch(each -> SubmittedTable.isTable(each.config())
                                && table.equals(each.config().get(SubmittedTable.TABLE))))
                .toList();
        if (tables.isEmpty() || !state.gaps().isEmpty()) {
            return state;
        }
        String gap = "These tables are not submitted, so the cluster does not have their options: "
                + String.join(", ", tables)
                + ". Run the 'millrace table create NAME' of each again with --submit. To leave"
                + " out the tables that your own jobs write, run: millrace export --submitted-only";
        return new ActualState(state.resources(), state.traits(), List.of(gap), state.foreignTopics());
    }
}
