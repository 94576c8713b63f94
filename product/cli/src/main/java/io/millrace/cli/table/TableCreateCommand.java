package io.millrace.cli.table;

import com.google.common.base.Joiner;
import io.millrace.api.connector.SubmittedQuery;
import io.millrace.api.connector.SubmittedTable;
import io.millrace.api.table.TableNames;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.connector.ConnectorClient;
import io.millrace.cli.registry.RegistryOptions;
import io.millrace.cli.sql.EngineOptions;
import io.millrace.formats.Decoding;
import io.millrace.metadata.state.StoredTable;
import io.millrace.system.Quantities;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace table create}. */
@Command(
        name = "create",
        header = "Write a topic into an Iceberg table.",
        description =
                "Writes all records so far, and then new ones until Ctrl-C. The same command continues an existing table.",
        footer = """

                Examples:
                  millrace table create orders
                  millrace table create orders --once
                  millrace table create orders --location s3://lake/orders --submit
                  millrace table create errors \\
                    --sql "SELECT value.* FROM logs WHERE value.level = 'ERROR'"\
                """)
final class TableCreateCommand extends ResultCommand {
    @Mixin
    ClientOptions client = new ClientOptions();

    @Parameters(paramLabel = "NAME", description = "The table.")
    String name = "";

    @Option(names = "--topic", paramLabel = "TOPIC", description = "The topic. Default: NAME.")
    @Nullable
    String topic;

    @Option(
            names = "--sql",
            paramLabel = "QUERY",
            description = "Write the rows of this query on one topic, as for 'millrace sql --into'.")
    String sql = "";

    @Option(names = "--once", description = "End when the table has the records that exist now.")
    boolean once;

    @Option(names = "--submit", description = "Let the workers of 'millrace connect' keep the table up to date.")
    boolean submit;

    @Option(
            names = "--workers",
            paramLabel = "GROUP",
            description = "With --submit: the group of workers, if there are several.")
    @Nullable
    String workers;

    @Option(names = "--check", description = "Check the options, the topic and an existing table, and write nothing.")
    boolean check;

    @Mixin
    TablePlaceOptions place = new TablePlaceOptions();

    @Option(
            names = "--partition-by",
            paramLabel = "PERIOD",
            description = "hour, day, month or none, by the time of the records. Default: day.")
    @Nullable
    String partitionBy;

    @Option(
            names = "--column",
            paramLabel = "FIELD=TYPE",
            split = ",(?![^(]*\\))",
            splitSynopsisLabel = ",",
            description =
                    "The type for a field that has no column yet, such as id=long, paid=timestamptz or price=decimal(12,2).")
    Map<String, String> columns = new LinkedHashMap<>();

    @Option(names = "--history", description = "Accept a compacted topic: each change of a key is a row.")
    boolean history;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            description = "The time between commits. Default: ${DEFAULT-VALUE}.")
    String interval = SubmittedTable.INTERVAL_DEFAULT;

    @Option(
            names = "--retention",
            paramLabel = "TIME",
            description = "Drop the partitions that are older, such as 90d. Default: keep all.")
    @Nullable
    String retention;

    @Option(
            names = "--keep-snapshots",
            paramLabel = "TIME",
            description = "How long readers can use a snapshot after the next one. Default: ${DEFAULT-VALUE}.")
    String keepSnapshots = "2h";

    @Option(names = "--no-maintenance", description = "Neither merge, expire nor delete, because the catalogue does.")
    boolean noMaintenance;

    @Option(
            names = "--dead-letters",
            paramLabel = "TOPIC",
            description = "For the records that do not fit the columns. Default: dlq.NAME-table.")
    @Nullable
    String deadLetters;

    @Option(
            names = "--accept-loss",
            description = "Continue a table that has stopped because its next records are gone.")
    boolean acceptLoss;

    @Option(
            names = "--key-decoder",
            paramLabel = "DECODER",
            description = "Decode keys as auto (by schema), text, json, int32, int64, uuid or hex.")
    Decoding keyDecoder = Decoding.AUTO;

    @Option(names = "--value-decoder", paramLabel = "DECODER", description = "The same for values.")
    Decoding valueDecoder = Decoding.AUTO;

    @Mixin
    EngineOptions limits = new EngineOptions();

    @Mixin
    RegistryOptions registry = new RegistryOptions();

    @Override
    public Integer call() {
        TableNames.problem(name).ifPresent(problem -> {
            throw CliException.usage(problem + '.');
        });
        if (submit) {
            refuse(
                    "cannot be combined with --submit.",
                    "--once",
                    "--check",
                    "--accept-loss",
                    "--memory",
                    "--temp-dir",
                    "--registry",
                    "--files-in",
                    "--no-files");
        } else {
            refuse("requires --submit.", "--workers");
        }
        if (noMaintenance) {
            refuse("cannot be combined with --no-maintenance.", "--retention", "--keep-snapshots");
        }
        if (!sql.isEmpty()) {
            refuse("cannot be combined with --sql, which names the topic.", "--topic");
        }
        client.useClientId(SubmittedQuery.CLIENT_ID_PREFIX + TableNames.group(name));
        if (!submit) {
            return new TableRun(this, this::warn, this::printTextOrJson).run();
        }
        submit();
        return ExitCode.DONE;
    }

    private void refuse(String reason, String... options) {
        for (String option : options) {
            if (commandLine().getParseResult().hasMatchedOption(option)) {
                throw CliException.usage(option + ' ' + reason);
            }
        }
    }

    static long millis(String option, String text) {
        return Quantities.millis(text)
                .filter(ms -> ms >= 1_000 && ms < Long.MAX_VALUE / 2)
                .orElseThrow(() -> CliException.usage(option
                        + " must be a time of at least 1s, such as 30s, 15m, 2h or 7d, but it is '" + text + "'."));
    }

    private void submit() {
        String connector = TableNames.connector(name);
        try (Admin admin = client.admin();
                var connectors = new ConnectorClient(client, workers)) {
            if (connectors
                    .find(connector)
                    .filter(row -> !row.connector().type().equals(SubmittedTable.TYPE))
                    .isPresent()) {
                throw CliException.failed(
                        "The connector '" + connector + "' exists, and is no table. Choose another name.");
            }
            String state = connectors
                    .put(connector, config(place.resolve(admin, name)), true)
                    .verdict()
                    .state();
            printResult(
                    "Submitted the table " + name + " as connector '" + connector + "'. It is " + state
                            + ". See: millrace table status " + name,
                    "name",
                    name,
                    "connector",
                    connector,
                    "state",
                    state);
        }
    }

    /** The worker gets the place that this command has resolved, so that it takes nothing from an entry that others can write. */
    private Map<String, String> config(StoredTable.Place resolved) {
        Map<String, String> config = new TreeMap<>();
        for (String key : SubmittedTable.OPTIONS) {
            var option = commandLine().getParseResult().matchedOption(SubmittedQuery.option(key));
            if (option != null) {
                config.put(
                        key,
                        option.typeInfo().isBoolean()
                                ? String.valueOf(option.<Boolean>getValue())
                                : option.originalStringValues().getLast());
            }
        }
        config.put(SubmittedTable.LOCATION, resolved.location());
        config.put("endpoint", resolved.endpoint());
        config.put("region", resolved.region());
        config.put(
                "path.style",
                resolved.endpoint().isEmpty() && !resolved.pathStyle() ? "" : String.valueOf(resolved.pathStyle()));
        config.put("column", Joiner.on(',').withKeyValueSeparator('=').join(columns));
        config.put(
                "catalog.config",
                place.catalogConfig == null
                        ? ""
                        : place.catalogConfig.toAbsolutePath().toString());
        config.put(SubmittedQuery.TIME_ZONE, sql.isEmpty() ? "" : SubmittedQuery.timeZone(ZoneId.systemDefault()));
        var _ = millis("--interval", interval);
        return SubmittedTable.config(name, config);
    }
}
