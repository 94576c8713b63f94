package io.millrace.cli.table;

import io.millrace.api.report.ActivityQuery;
import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.api.table.TableHealth;
import io.millrace.api.table.TableList;
import io.millrace.api.table.TableNames;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.cli.report.ActivityClient;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.state.StoredTable;
import io.millrace.system.Amounts;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace table status}. */
@Command(
        name = "status",
        header = "Show rows, files and lag of tables, and how to read them.",
        description = "It shows the tables of the topics that you may read.",
        footer = """

                Examples:
                  millrace table status
                  millrace table status orders --json\
                """)
final class TableStatusCommand extends AdminCommand {
    private static final String CONSOLE_PORT = "9080";

    @Parameters(paramLabel = "NAME", arity = "0..1", description = "Only this table.")
    String name = "";

    @Override
    protected void run(Admin admin) {
        TableList all = operations(admin).call(TableList.TYPE, new TableList.Request(name, ""));
        if (all.rows().isEmpty()) {
            if (!name.isEmpty()) {
                throw CliException.tableNotFound(name);
            }
            print(json ? "" : "There are no tables. Create one with: millrace table create TOPIC\n");
            return;
        }
        List<LagRow> lags = ActivityClient.rows(admin, ActivityQuery.Subject.LAG, "", LagRow.class)
                .toList();
        String ownCatalog = catalogUrl(admin);
        if (json) {
            all.rows().forEach(row -> printJson(fields(row, TableHealth.of(row, lags, all.nowMs()), ownCatalog)));
            return;
        }
        var text = new Table(
                "TABLE", "TOPIC", "STATE", "ROWS", "FILES", "SIZE", "LAG", "DEAD LETTERS", "LAST COMMIT", "LOCATION");
        var notes = new StringBuilder();
        for (TableList.Row row : all.rows()) {
            StoredTable table = row.table();
            StoredTable.Totals totals = table.totals();
            TableHealth health = TableHealth.of(row, lags, all.nowMs());
            text.row(
                    row.name(),
                    table.topic(),
                    health.state(),
                    totals.rows(),
                    totals.files(),
                    Amounts.bytes((double) totals.bytes()),
                    lag(health),
                    totals.deadLetters(),
                    lastCommit(totals),
                    table.place().location());
            if (!health.problem().isEmpty()) {
                notes.append("\n%s: %s\n".formatted(row.name(), health.problem()));
            }
            if (!table.place().catalog().isEmpty()) {
                notes.append("\n%s is in the catalogue %s\n"
                        .formatted(row.name(), table.place().catalog().replaceFirst(" ", " as ")));
            }
        }
        print(text.text()
                + notes
                + all.rows().stream()
                        .filter(row -> row.table().place().catalog().isEmpty())
                        .findFirst()
                        .map(row -> instructions(ownCatalog, row.name()))
                        .orElse(""));
    }

    private static @Nullable Long lag(TableHealth health) {
        return health.lag() < 0 ? null : health.lag();
    }

    private static @Nullable String lastCommit(StoredTable.Totals totals) {
        return totals.committedMs() == 0 ? null : Amounts.time(totals.committedMs());
    }

    private static Map<String, @Nullable Object> fields(TableList.Row row, TableHealth health, String ownCatalog) {
        StoredTable table = row.table();
        StoredTable.Totals totals = table.totals();
        String catalog = table.place().catalog().isEmpty()
                ? ownCatalog + ' ' + TableNames.NAMESPACE + '.' + row.name()
                : table.place().catalog();
        return JsonText.object(
                "name",
                row.name(),
                "topic",
                table.topic(),
                "owner",
                table.owner(),
                "state",
                health.state(),
                "problem",
                health.problem().isEmpty() ? null : health.problem(),
                "rows",
                totals.rows(),
                "files",
                totals.files(),
                "bytes",
                totals.bytes(),
                "lag",
                lag(health),
                "deadLetters",
                totals.deadLetters(),
                "lastCommit",
                lastCommit(totals),
                "location",
                table.place().location(),
                "metadataLocation",
                table.metadataLocation(),
                "catalog",
                catalog.replaceFirst(" .*", ""),
                "identifier",
                catalog.replaceFirst("\\S* ", ""));
    }

    /** A user who may not read the configuration of brokers gets the default port. */
    private String catalogUrl(Admin admin) {
        Map<String, String> broker = TablePlaceOptions.brokerConfig(admin).orElse(Map.of());
        String publicUrl = broker.getOrDefault(BrokerConfigs.CONSOLE_PUBLIC_URL, "");
        if (!publicUrl.isEmpty()) {
            return publicUrl.replaceFirst("/+$", "") + TableNames.CATALOG_PATH;
        }
        String port = Stream.of(BrokerConfigs.HTTP_LISTEN, BrokerConfigs.CONSOLE_LISTEN)
                .map(key -> broker.getOrDefault(key, "").replaceFirst(".*:", ""))
                .filter(each -> each.matches("[1-9]\\d*"))
                .findFirst()
                .orElse(CONSOLE_PORT);
        String host = TablePlaceOptions.anyBroker(admin).host();
        return (client.securityProtocol().name().endsWith("SSL") ? "https://" : "http://")
                + (host.contains(":") ? '[' + host + ']' : host)
                + ':'
                + port
                + TableNames.CATALOG_PATH;
    }

    private static String instructions(String url, String table) {
        boolean isPlain = table.matches("\\w+");
        return """

                Read a table with:
                  millrace   millrace sql 'SELECT count(*) FROM iceberg.%3$s'
                  pyiceberg  load_catalog("lake", uri="%1$s").load_table(("millrace", "%2$s"))
                  Spark      --conf spark.sql.catalog.lake=org.apache.iceberg.spark.SparkCatalog
                             --conf spark.sql.catalog.lake.type=rest
                             --conf spark.sql.catalog.lake.uri=%1$s
                             SELECT * FROM lake.millrace.%4$s
                The catalogue is on the port of the console or of the HTTP API, with their logins.
                """.formatted(url, table, isPlain ? table : '"' + table + '"', isPlain ? table : '`' + table + '`');
    }
}
