package io.millrace.cli.sql;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.Table;
import io.millrace.cli.record.PointOption;
import io.millrace.cli.registry.RegistryConnection;
import io.millrace.cli.registry.RegistryFailures;
import io.millrace.cli.registry.RegistryOptions;
import io.millrace.formats.Decoding;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.metadata.config.TextInput;
import io.millrace.sql.Engine;
import io.millrace.sql.Query;
import io.millrace.sql.QueryException;
import io.millrace.sql.TableUse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace sql}. */
@Command(
        name = "sql",
        header = "Query topics with SQL.",
        description =
                "Reads the committed records that exist when the query starts, or with --into follows a topic. The dialect is that of DuckDB.",
        footer = """
            A topic is a table with key, value, headers, time, partition and "offset".
            The fields of a value are value.NAME, in JSON, Avro and Protobuf.
              "web-logs"       a topic with a dash or dot in its name
              "shop.*"         all topics with such a name, with the further column topic
              latest.users     the latest record of each key, without deleted keys
              iceberg.orders   a table of 'millrace table', from its Parquet files
              'prices.csv'     a local CSV, JSON or Parquet file

            Examples:
              millrace sql "SELECT value.level, count(*) FROM logs GROUP BY ALL" --from 1h
              millrace sql "SELECT key, value.* FROM latest.users" --json
              millrace sql "SELECT * FROM orders" --output orders.parquet
              millrace sql "DESCRIBE SELECT value.* FROM orders"
              millrace sql "FROM logs WHERE value.level = 'ERROR'" --into errors -g filter
              millrace sql "SELECT count(*) AS n FROM errors" --window 1m --into n -g count
              millrace sql "FROM logs" --into copy -g copy --submit
              millrace sql --file report.sql --from 5m --watch\
            """)
public final class SqlCommand extends CliCommand {
    @Mixin
    ClientOptions client = new ClientOptions();

    @Parameters(paramLabel = "QUERY", arity = "0..1", description = "One SELECT statement.")
    @Nullable
    String text;

    @Option(names = "--file", paramLabel = "FILE", description = "Read the query from this file, or with - from stdin.")
    @Nullable
    Path file;

    @Mixin
    RangeOptions range = new RangeOptions();

    @Mixin
    OutputOptions output = new OutputOptions();

    @Mixin
    ContinuousOptions continuous = new ContinuousOptions();

    @Option(
            names = {"-w", "--watch"},
            description = "Run the query again after 2 seconds, until Ctrl-C.")
    boolean watch;

    @Option(
            names = "--skip-undecodable",
            description = "Skip and count records that cannot be decoded, instead of failing.")
    boolean skipUndecodable;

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
        String statement = statement();
        continuous.validate(commandLine().getParseResult());
        output.validate();
        try (Engine engine = limits.open();
                RegistryConnection connection = registry.open(client)) {
            Query query = Query.parse(engine, statement);
            List<String> tables = query.icebergTables();
            if (!tables.isEmpty()
                    && query.tables().isEmpty()
                    && Stream.of("--from", "--to").anyMatch(commandLine().getParseResult()::hasMatchedOption)) {
                throw CliException.usage(
                        "--from and --to select the records of topics. For an Iceberg table, write a condition on kafka_time or kafka_offset.");
            }
            if (!tables.isEmpty() && (watch || continuous.into != null)) {
                throw CliException.usage(
                        "A query reads one snapshot of an Iceberg table, so it cannot have --watch or --into. Read the topic instead.");
            }
            if (continuous.into != null && query.tables().stream().anyMatch(TableUse::isPattern)) {
                throw CliException.usage("--into cannot follow a pattern of topics. Run one query for each topic.");
            }
            if (continuous.submit) {
                var pipeline = continuous.pipeline(query, PointOption.parse("--from", range.from));
                out().println(Table.printable(
                        new QuerySubmission(this, commandLine().getParseResult()).run(pipeline)));
                return ExitCode.DONE;
            }
            if (!tables.isEmpty()) {
                IcebergTables.load(engine, tables, client);
            }
            var withFiles = CsvQuery.load(engine, query, note -> err().println("millrace: " + Table.printable(note)));
            var decoding = new RecordDecoding(new SchemaCache(connection.client()), keyDecoder, valueDecoder);
            if (continuous.into != null) {
                return new ContinuousRun(this, engine, query, withFiles, decoding, err()).run();
            }
            return new QueryRun(this, engine, withFiles, decoding, out(), err()).run();
        } catch (QueryException e) {
            throw new CliException(
                    e.isMistake() ? ExitCode.USAGE : ExitCode.FAILED, RegistryFailures.sentence(e.getMessage()), e);
        } catch (UncheckedIOException e) {
            throw RegistryFailures.explain(Objects.requireNonNull(e.getCause()));
        }
    }

    /** The messages of these exceptions have only a path or a length. */
    static String reason(IOException failure) {
        return switch (failure) {
            case NoSuchFileException _ -> "no such file or directory";
            case AccessDeniedException _ -> "permission denied";
            case CharacterCodingException _ -> "it is not UTF-8 text";
            default -> String.valueOf(failure.getMessage());
        };
    }

    private String statement() {
        if (text != null && file == null) {
            return text;
        }
        if (text != null || file == null) {
            throw CliException.usage(
                    "Give either a query or --file. Example: millrace sql \"SELECT * FROM orders LIMIT 10\"");
        }
        try (var in = new TextInput(file.toString().equals("-") ? System.in : Files.newInputStream(file))) {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(in.readAllBytes()))
                    .toString();
        } catch (IOException e) {
            throw new CliException(
                    Files.exists(file) ? ExitCode.FAILED : ExitCode.NOT_FOUND,
                    "Cannot read " + file + ": " + reason(e) + '.',
                    e);
        }
    }
}
