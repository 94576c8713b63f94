package io.millrace.sql;

import com.google.common.base.Verify;
import io.millrace.sql.spill.SpillDirectory;
import io.millrace.sql.syntax.SqlText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.duckdb.DuckDBAppender;
import org.duckdb.DuckDBConnection;
import org.duckdb.DuckDBDriver;
import org.duckdb.DuckDBFunctions;
import org.duckdb.DuckDBTableFunction;
import org.duckdb.DuckDBTableFunctionBuilder;
import org.jspecify.annotations.Nullable;

/** A DuckDB database in memory, which installs and loads no extensions. For one thread, except for {@link #cancel}. All failures are {@link QueryException}s. */
public final class Engine implements AutoCloseable {
    public static final long MEMORY_BYTES_DEFAULT = 1L << 30;

    /** Part of the message for a call that fits several overloads of a function. */
    private static final String UNTYPED_ARGUMENT = "Could not choose a best candidate function";

    /** Each thread needs buffers that cannot be spilled. */
    private static final long MEMORY_BYTES_PER_THREAD = 128L << 20;

    private static final Pattern INVALID =
            Pattern.compile("(Parser|Catalog) Error|Binder Error: (Referenced|.*GROUP BY)");
    private static final Pattern MISTYPED = Pattern.compile("Binder Error|Invalid Input Error: .* must be a STRUCT");
    private static final Pattern BAD_VALUE =
            Pattern.compile("(Conversion|Out of Range|Invalid Input) Error(?!.*(CSV Error| file ))");

    /** The driver's message for every failure before the first row of a streamed result. */
    private static final String CAUSE_LOST = "Invalid Input Error: Invalid result set";

    private static final String REPEAT = "CREATE OR REPLACE TEMP TABLE \"the repetition\" AS ";

    private final long memoryBytes;
    private final Connection connection;
    private final @Nullable SpillDirectory spill;
    private final AtomicReference<@Nullable Statement> running = new AtomicReference<>();
    private volatile boolean cancelled;
    private volatile boolean hasFunctionFailed;
    private int functions;

    public Engine() {
        this(MEMORY_BYTES_DEFAULT, Path.of(System.getProperty("java.io.tmpdir")));
    }

    /** @param temporaryDirectory if it is not writable, queries have to fit into memory */
    public Engine(long memoryBytes, Path temporaryDirectory) {
        this.memoryBytes = memoryBytes;
        var settings = new Properties();
        settings.setProperty("autoinstall_known_extensions", "false");
        settings.setProperty("autoload_known_extensions", "false");
        settings.setProperty("allow_persistent_secrets", "false");
        settings.setProperty("memory_limit", memoryBytes + "B");
        int threads = Math.clamp(
                memoryBytes / MEMORY_BYTES_PER_THREAD, 1, Runtime.getRuntime().availableProcessors());
        settings.setProperty("threads", String.valueOf(threads));
        settings.setProperty(DuckDBDriver.JDBC_STREAM_RESULTS, "true");
        try {
            connection = new DuckDBDriver().connect("jdbc:duckdb:", settings);
            spill = Files.isWritable(temporaryDirectory) ? new SpillDirectory(temporaryDirectory) : null;
        } catch (IOException e) {
            throw QueryException.failed(
                    "Cannot use " + temporaryDirectory + ": " + e.getMessage()
                            + ". Name another directory with --temp-dir.",
                    e);
        } catch (SQLException | LinkageError e) {
            throw QueryException.failed(
                    "Cannot load DuckDB on " + System.getProperty("os.name") + ", " + System.getProperty("os.arch")
                            + ": " + Objects.requireNonNullElse(e.getCause(), e).getMessage()
                            + ". Use a build of Millrace for this platform.",
                    e);
        }
        execute("SET temp_directory = "
                + SqlText.literal(spill == null ? "" : spill.path().toString()));
    }

    /** Keeps all later statements from files outside a directory, or from all files. DuckDB lets no statement undo that. */
    public void restrictFiles(Optional<Path> directory) {
        directory.ifPresent(allowed -> execute("SET allowed_directories = ["
                + SqlText.literal(allowed.toAbsolutePath().normalize().toString()) + ']'));
        execute("SET enable_external_access = false");
    }

    /** A directory that is removed with this engine. */
    public Path temporaryDirectory() {
        if (spill == null) {
            throw QueryException.failed("The temporary directory is not writable. Name another with --temp-dir.", null);
        }
        return spill.path();
    }

    long memoryBytes() {
        return memoryBytes;
    }

    public void execute(String sql) {
        rows(sql, _ -> {});
    }

    /** Runs a statement, and passes on each row as it arrives, with its columns as text. */
    public void rows(String sql, Consumer<List<@Nullable String>> action) {
        hasFunctionFailed = false;
        try (Statement statement = connection.createStatement()) {
            running.set(statement);
            requireNotCancelled();
            if (statement.execute(sql)) {
                try (ResultSet result = statement.getResultSet()) {
                    read(result, action);
                }
            }
        } catch (SQLException e) {
            requireNotCancelled();
            if (CAUSE_LOST.equals(e.getMessage()) && !hasFunctionFailed && !sql.startsWith(REPEAT)) {
                execute(REPEAT + sql); // is not streamed, so it fails with the cause
            }
            throw explain(e);
        } finally {
            running.set(null);
        }
    }

    private void read(ResultSet result, Consumer<List<@Nullable String>> action) throws SQLException {
        int columns = result.getMetaData().getColumnCount();
        while (!cancelled && result.next()) {
            List<@Nullable String> row = new ArrayList<>(columns);
            for (int i = 1; i <= columns; i++) {
                row.add(result.getString(i));
            }
            action.accept(row);
        }
        requireNotCancelled();
    }

    /** Runs a statement with one row, and returns its columns by name. A MAP becomes a map, whose text would be ambiguous. */
    public Map<String, @Nullable Object> onlyRow(String sql) {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            Map<String, @Nullable Object> row = new HashMap<>();
            Verify.verify(result.next(), "The statement has no row");
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                row.put(result.getMetaData().getColumnName(i), result.getObject(i));
            }
            return row;
        } catch (SQLException e) {
            throw explain(e);
        }
    }

    /** The first column of a small result without nulls. */
    public List<String> texts(String sql) {
        List<String> texts = new ArrayList<>();
        rows(sql, row -> texts.add(Objects.requireNonNull(row.getFirst())));
        return texts;
    }

    /** Creates or replaces a table whose columns c0, c1 and so on are text. The source passes each row to its argument. */
    public void storeTexts(String table, int columns, Consumer<Consumer<List<@Nullable String>>> source) {
        execute("CREATE OR REPLACE TABLE " + SqlText.identifier(table)
                + IntStream.range(0, columns)
                        .mapToObj(i -> "c" + i + " VARCHAR")
                        .collect(Collectors.joining(", ", " (", ")")));
        try (DuckDBAppender appender = connection.unwrap(DuckDBConnection.class).createAppender(table)) {
            source.accept(row -> append(appender, row));
            appender.flush();
        } catch (SQLException e) {
            throw explain(e);
        }
    }

    private void append(DuckDBAppender appender, List<@Nullable String> row) {
        requireNotCancelled();
        try {
            appender.beginRow();
            for (String cell : row) {
                appender.append(cell);
            }
            appender.endRow();
        } catch (SQLException e) {
            throw explain(e);
        }
    }

    /** Returns the name under which statements can call the function. */
    String register(DuckDBTableFunction<?, ?, ?> function) {
        String name = "millrace_records_" + functions++;
        try (DuckDBTableFunctionBuilder builder = DuckDBFunctions.tableFunction()) {
            builder.withName(name)
                    .withProjectionPushdown()
                    .withFunction(function)
                    .register(connection);
            return name;
        } catch (SQLException e) {
            throw explain(e);
        }
    }

    /** Notes that a registered function knows why the running statement fails, which saves repeating it. For any thread. */
    void functionFailed() {
        hasFunctionFailed = true;
    }

    /** Makes the running statement and all later ones fail. */
    public void cancel() {
        cancelled = true;
        Statement statement = running.get();
        try {
            if (statement != null && !statement.isClosed()) {
                statement.cancel();
            }
        } catch (SQLException e) {
            throw explain(e);
        }
    }

    public void requireNotCancelled() {
        if (cancelled) {
            throw new QueryException(QueryException.Kind.CANCELLED, "The query was interrupted.", null);
        }
    }

    /** Leaves out DuckDB's excerpt of the statement, which is not the user's text, and its advice on settings that users cannot change. */
    private QueryException explain(SQLException failure) {
        String message = String.valueOf(failure.getMessage())
                .replaceFirst("^.*unsuccessful or closed pending query result\\s*Error: ", "")
                .replaceFirst("(?s)\\s*(LINE \\d+:|Candidate functions:).*", "");
        if (message.startsWith("Out of Memory")) {
            message = message.lines().findFirst().orElseThrow() + ". Allow more with --memory"
                    + (spill == null ? ", or name a writable directory with --temp-dir." : ".");
        } else if (message.startsWith("Binder Error: Referenced column")) {
            message = message.lines().findFirst().orElseThrow()
                    + " Write value.NAME for a field of a topic, and single quotes for text.";
        } else if (message.contains(UNTYPED_ARGUMENT) && message.contains("\"NULL\"")) {
            message += " An absent or null field has no type: cast it, as in year(value.paid::TIMESTAMPTZ).";
        } else if (message.startsWith("Binder Error") && message.contains("TIMESTAMPTZ_NS")) {
            message += " A time with nanoseconds needs a cast, as in year(value.paid::TIMESTAMPTZ).";
        } else if (message.startsWith("Permission Error")) {
            message = message.lines().findFirst().orElseThrow()
                    + ". A submitted query reads only the files in --query-files of its worker, by their full paths.";
        } else if (message.contains("INSTALL ")) {
            message = message.lines().findFirst().orElseThrow()
                    + " (Millrace loads no extensions of DuckDB, and reads only local files.)";
        }
        return new QueryException(kind(message), message, failure);
    }

    /** The driver reports nothing but a text. All other code decides by the kind. */
    private static QueryException.Kind kind(String message) {
        if (INVALID.matcher(message).lookingAt()) {
            return QueryException.Kind.INVALID;
        }
        if (MISTYPED.matcher(message).lookingAt()) {
            return QueryException.Kind.MISTYPED;
        }
        return BAD_VALUE.matcher(message).lookingAt() ? QueryException.Kind.BAD_VALUE : QueryException.Kind.FAILED;
    }

    @Override
    public void close() {
        try (spill) {
            connection.close();
        } catch (SQLException | IOException e) {
            throw QueryException.failed("Cannot remove the temporary data of the query: " + e.getMessage(), e);
        }
    }
}
