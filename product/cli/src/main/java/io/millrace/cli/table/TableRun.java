package io.millrace.cli.table;

import io.millrace.api.table.TableNames;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.PropertiesFile;
import io.millrace.cli.command.StopSignal;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.registry.RegistryConnection;
import io.millrace.cli.registry.RegistryFailures;
import io.millrace.client.ClusterAdmin;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.metadata.state.StoredTable;
import io.millrace.sql.Engine;
import io.millrace.sql.Query;
import io.millrace.sql.QueryException;
import io.millrace.sql.continuous.ContinuousClients;
import io.millrace.sql.continuous.Evaluation;
import io.millrace.sql.continuous.Notices;
import io.millrace.sql.continuous.Pipeline;
import io.millrace.sql.continuous.RowQuery;
import io.millrace.tables.TableException;
import io.millrace.tables.catalog.CatalogEntry;
import io.millrace.tables.catalog.ClusterCatalog;
import io.millrace.tables.catalog.OutsideCatalog;
import io.millrace.tables.catalog.TableCatalog;
import io.millrace.tables.column.DeclaredColumns;
import io.millrace.tables.file.TableFiles;
import io.millrace.tables.file.TimePartitioning;
import io.millrace.tables.run.TableSpec;
import io.millrace.tables.run.TableWriter;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.iceberg.exceptions.CleanableFailure;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.exceptions.RESTException;
import org.apache.iceberg.types.Type;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.jspecify.annotations.Nullable;

/**
 * Runs the writer of a table in this process.
 *
 * @param result prints text, or an object with {@code --json}
 */
record TableRun(
        TableCreateCommand options, Consumer<String> user, BiConsumer<String, Map<String, @Nullable Object>> result) {
    private static final int POLL_RECORDS = 2_048;

    int run() {
        options.client.configureLogging();
        var signal = new StopSignal(ClientOptions.STOP_TIMEOUT);
        int exitCode = ExitCode.FAILED;
        try (Admin admin = options.client.admin();
                RegistryConnection registry = options.registry.open(options.client);
                Engine queries = options.sql.isEmpty() ? null : options.limits.open()) {
            var decoding =
                    new RecordDecoding(new SchemaCache(registry.client()), options.keyDecoder, options.valueDecoder);
            Optional<RowQuery> rows = Optional.empty();
            String topic = Objects.requireNonNullElse(options.topic, options.name);
            if (queries != null) {
                Query query = parse(queries);
                topic = query.topics().getFirst();
                rows = Optional.of(new RowQuery(
                        new Evaluation(
                                queries, decoding, false, true, options.limits.temporaryDirectory(), new Notices(user)),
                        query));
            }
            exitCode = write(admin, spec(topic), decoding, rows, signal);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();

        } catch (RuntimeException e) {
            throw explain(e);
        } finally {
            signal.finished(exitCode);
        }
        return exitCode;
    }

    private static RuntimeException explain(RuntimeException failure) {
        String message = RegistryFailures.sentence(TableWriter.reason(failure));
        return switch (failure) {
            case TableException e ->
                new CliException(
                        e.kind() == TableException.Kind.INVALID ? ExitCode.USAGE : ExitCode.FAILED,
                        String.valueOf(e.getMessage()),
                        e);
            case QueryException e -> new CliException(e.isMistake() ? ExitCode.USAGE : ExitCode.FAILED, message, e);
            case UncheckedIOException e -> CliException.failed(message, e);
            case RuntimeException e
            when e instanceof RESTException
                    || e instanceof CleanableFailure
                    || e instanceof CommitStateUnknownException ->
                CliException.failed("The catalogue has failed or refused: " + message, e);
            default -> failure;
        };
    }

    private Query parse(Engine engine) {
        Query query = Query.parse(engine, options.sql);
        if (query.tables().size() != 1
                || query.tables().getFirst().latest()
                || query.readsFiles()
                || !query.icebergTables().isEmpty()) {
            throw CliException.usage(
                    "The query of a table reads exactly one topic, and neither its latest records, files nor tables."
                            + " To join files, write to a topic with 'millrace sql QUERY --into TOPIC', and create the table from that.");
        }
        return query;
    }

    private TableSpec spec(String topic) {
        Map<String, Type> columns = new LinkedHashMap<>();
        options.columns.forEach((field, type) -> columns.put(
                field,
                DeclaredColumns.named(type)
                        .orElseThrow(() -> CliException.usage("--column " + field + ": unknown type '" + type
                                + "'. Use boolean, int, long, double, decimal(P,S), string, binary, date,"
                                + " timestamp or timestamptz."))));
        Optional<TimePartitioning> partitioning = Optional.ofNullable(options.partitionBy)
                .map(period -> Stream.of(TimePartitioning.values())
                        .filter(each -> each.label().equals(period))
                        .findFirst()
                        .orElseThrow(() -> CliException.usage(
                                "--partition-by must be hour, day, month or none, but it is '" + period + "'.")));
        var upkeep = new TableSpec.Upkeep(
                TableCreateCommand.millis("--interval", options.interval),
                !options.noMaintenance,
                options.retention == null ? -1 : TableCreateCommand.millis("--retention", options.retention),
                TableCreateCommand.millis("--keep-snapshots", options.keepSnapshots));
        if (options.retention != null && partitioning.equals(Optional.of(TimePartitioning.NONE))) {
            throw CliException.usage(
                    "--retention drops whole partitions, so it cannot be combined with --partition-by none.");
        }
        return new TableSpec(
                options.name,
                topic,
                options.sql,
                "--key-decoder %s --value-decoder %s"
                        .formatted(options.keyDecoder.name(), options.valueDecoder.name())
                        .toLowerCase(Locale.ROOT),
                partitioning,
                columns,
                new TableSpec.Consent(options.history, options.deadLetters != null),
                upkeep);
    }

    private int write(Admin admin, TableSpec spec, RecordDecoding decoding, Optional<RowQuery> rows, StopSignal signal)
            throws InterruptedException {
        String group = TableNames.group(spec.name());
        var pipeline = new Pipeline(
                spec.topic(),
                spec.name(),
                group,
                spec.sql(),
                null,
                Objects.requireNonNullElse(options.deadLetters, "dlq." + group));
        if (spec.topic().equals(pipeline.letterTopic())) {
            throw CliException.usage("--dead-letters needs another topic than that of the table.");
        }
        var entry = new CatalogEntry(ClusterAdmin.operations(admin), spec.name(), spec.topic());
        if (entry.refresh().isEmpty()) {
            var _ = AdminCommand.describeTopic(admin, spec.topic());
        }
        Map<String, Object> properties = options.client.withUserProperties(options.client.connect());
        properties.putIfAbsent(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, POLL_RECORDS);
        try (var clients = ContinuousClients.open(admin, pipeline, properties);
                Engine engine = options.limits.openWithAllFiles();
                TableCatalog catalog = catalog(admin, entry)) {
            var writer = new TableWriter(
                    spec, entry, catalog, new TableWriter.Tools(clients, pipeline, decoding, rows, engine, user));
            if (options.check) {
                writer.check();
                result.accept("The table can be written.\n", JsonText.object("name", spec.name(), "checked", true));
                return ExitCode.DONE;
            }
            signal.onSignal(writer::stop);
            boolean isComplete = writer.run(options.once, options.acceptLoss);
            if (isComplete) {
                printTotals(entry.refresh().orElseThrow().totals(), pipeline);
            }
            return isComplete || !options.once ? ExitCode.DONE : ExitCode.FAILED;
        }
    }

    private void printTotals(StoredTable.Totals totals, Pipeline pipeline) {
        result.accept(
                "The table " + options.name + " has " + totals.rows() + " row(s) in " + totals.files() + " file(s)."
                        + (totals.deadLetters() == 0
                                ? ""
                                : " It lacks " + totals.deadLetters() + " record(s), which are in '"
                                        + pipeline.letterTopic() + "'.")
                        + '\n',
                JsonText.object(
                        "name",
                        options.name,
                        "rows",
                        totals.rows(),
                        "files",
                        totals.files(),
                        "deadLetters",
                        totals.deadLetters()));
    }

    private TableCatalog catalog(Admin admin, CatalogEntry entry) {
        TablePlaceOptions given = options.place;
        StoredTable.Place place = given.resolve(admin, options.name);
        if (given.catalog == null) {
            return new ClusterCatalog(
                    entry,
                    place,
                    TableFiles.open(place),
                    AdminCommand.await(admin.describeCluster().clusterId()));
        }
        return new OutsideCatalog(
                entry,
                place,
                given.catalog,
                given.namespace,
                given.catalogConfig == null ? Map.of() : PropertiesFile.read("--catalog-config", given.catalogConfig));
    }
}
