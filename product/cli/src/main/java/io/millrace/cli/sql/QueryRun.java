package io.millrace.cli.sql;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StopSignal;
import io.millrace.cli.command.Terminal;
import io.millrace.cli.output.ProgressLine;
import io.millrace.cli.output.Table;
import io.millrace.formats.RecordDecoding;
import io.millrace.sql.Engine;
import io.millrace.sql.Query;
import io.millrace.sql.QueryException;
import io.millrace.sql.RecordSource;
import io.millrace.sql.ResultRows;
import io.millrace.sql.SlicedSort;
import io.millrace.sql.TableUse;
import io.millrace.sql.TopicQuery;
import io.millrace.sql.WarningKind;
import io.millrace.system.Amounts;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;

/** Runs a query up to the ends of its topics, once or repeatedly, and shows its progress and result. */
final class QueryRun {
    private static final long WATCH_SECONDS = 2;
    private static final int WARNINGS_MAX = 10;
    private static final int UNCHECKED_CHARACTERS_MAX = 1 << 16;
    private static final String CLEAR_SCREEN = "\033[H\033[2J";

    /** No topic can have this name. */
    private static final String RESULT = "\"the result\"";

    private final SqlCommand options;
    private final Engine engine;
    private final CsvQuery files;
    private final Query query;
    private final TopicQuery topics;
    private final PrintWriter out;
    private final PrintWriter err;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private long uncheckedCharacters;

    QueryRun(
            SqlCommand options,
            Engine engine,
            CsvQuery files,
            RecordDecoding decoding,
            PrintWriter out,
            PrintWriter err) {
        this.options = options;
        this.engine = engine;
        this.files = files;
        this.query = files.query();
        this.topics = new TopicQuery(engine, query, decoding, options.skipUndecodable);
        this.out = out;
        this.err = err;
        options.range
                .newestIfLimited()
                .ifPresent(newest -> topics.acceptFieldsOf(
                        table -> newest.resolve(query, options.client, engine).apply(table)));
    }

    /** Closes the engine, because after Ctrl-C the process ends with this method. */
    int run() {
        var signal = new StopSignal(ClientOptions.STOP_TIMEOUT);
        signal.onSignal(() -> {
            stopped.countDown();
            engine.cancel();
        });
        int exitCode = ExitCode.FAILED;
        try (engine) {
            runOnce();
            while (options.watch && !out.checkError() && !stopped.await(WATCH_SECONDS, TimeUnit.SECONDS)) {
                runAgain();
            }
            exitCode = ExitCode.DONE;
        } catch (QueryException e) {
            if (e.kind() != QueryException.Kind.CANCELLED) {
                throw e;
            }
            if (options.watch || out.checkError()) {
                exitCode = ExitCode.DONE;
            } else {
                warn(String.valueOf(e.getMessage()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            signal.finished(exitCode);
        }
        return exitCode;
    }

    private void runAgain() {
        try {
            files.refresh();
            topics.forgetTypes();
            runOnce();
        } catch (RetriableException | CliException e) {
            if (e instanceof CliException failure && failure.exitCode() != ExitCode.UNREACHABLE) {
                throw e;
            }
            warn("No response from " + options.client.bootstrap() + ". Retrying.");
        }
    }

    private void runOnce() {
        Function<TableUse, RecordSource> sources = options.range.resolve(query, options.client, engine);
        try {
            if (options.output.file == null) {
                print(sources);
            } else {
                write(sources, options.output.file);
            }
        } finally {
            topics.warnings(WarningKind.SKIPPED_RECORDS, WarningKind.TYPE_NOTE).stream()
                    .limit(WARNINGS_MAX)
                    .forEach(this::warn);
        }
    }

    /** Stores the result first, so that a failed or repeated attempt prints nothing. */
    private void print(Function<TableUse, RecordSource> sources) {
        compute(
                sources,
                () -> engine.execute("CREATE OR REPLACE TABLE " + RESULT + " AS FROM " + query.relation()),
                () -> {});
        if (options.watch && options.output.format() == OutputOptions.Format.TABLE) {
            boolean isTerminal = Optional.ofNullable(System.console())
                    .filter(Console::isTerminal)
                    .isPresent();
            out.print((isTerminal ? CLEAR_SCREEN : "\n") + Amounts.time(System.currentTimeMillis()) + '\n');
        }
        options.output.print(ResultRows.of(engine, RESULT), this::printText);
        out.flush();
    }

    /** Ends the query if the reader of a pipe has left. The check flushes, so it is rare. */
    private void printText(String text) {
        Terminal.forRecords(out).print(text);
        uncheckedCharacters += text.length();
        if (uncheckedCharacters > UNCHECKED_CHARACTERS_MAX) {
            uncheckedCharacters = 0;
            if (out.checkError()) {
                engine.cancel();
            }
        }
    }

    private void write(Function<TableUse, RecordSource> sources, Path file) {
        try (var pending = new PendingFile(file)) {
            Consumer<String> write = relation -> options.output.write(ResultRows.of(engine, relation), pending.path());
            compute(sources, () -> write.accept(query.relation()), () -> write.accept(RESULT));
            pending.complete();
        } catch (IOException e) {
            throw options.output.cannotWrite(e);
        }
    }

    /** @param withStoredResult replaces the work if the rows had to be sorted in slices, into {@link #RESULT} */
    private void compute(Function<TableUse, RecordSource> sources, Runnable work, Runnable withStoredResult) {
        try {
            runWithProgress(sources, work);
        } catch (QueryException e) {
            var sort = new SlicedSort(engine, query);
            if (!sort.mayAvoid(e)) {
                throw e;
            }
            warn("The query has run out of memory. Trying again with a slower sort, which a larger --memory avoids.");
            runWithProgress(sources, () -> sort.store(RESULT));
            withStoredResult.run();
        }
    }

    private void runWithProgress(Function<TableUse, RecordSource> sources, Runnable work) {
        var progress = new ProgressLine(err, Terminal.isStderrTerminal());
        long startNanos = System.nanoTime();
        Supplier<String> text = () -> String.format(
                Locale.ROOT,
                "Read %,d of about %,d records in %d s",
                topics.recordsRead(),
                topics.recordsExpected(),
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos));
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            var _ = timer.scheduleWithFixedDelay(() -> progress.update(text), 1, 1, TimeUnit.SECONDS);
            topics.run(sources, work);
        } finally {
            progress.erase();
        }
    }

    private void warn(String message) {
        err.println("millrace: " + Table.printable(message));
        err.flush();
    }
}
