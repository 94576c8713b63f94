package io.millrace.cli.report;

import io.millrace.api.report.ActivityReport;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.StopSignal;
import io.millrace.cli.output.Table;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.system.Amounts;
import java.io.Console;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Prints a report as a table or as JSON lines, once or again and again. */
abstract class ReportCommand<R extends Record> extends AdminCommand {
    private static final int TABLE_ROWS = 50;
    private static final long WATCH_SECONDS = 2;
    private static final String CLEAR_SCREEN = "\033[H\033[2J";

    @Option(
            names = {"-w", "--watch"},
            order = SHARED_OPTION,
            description = "Print again every 2 seconds, until Ctrl-C.")
    boolean watch;

    @Option(
            names = {"-n", "--limit"},
            paramLabel = "N",
            order = SHARED_OPTION,
            description = "Print only the first N rows. Default: 50, or all with --json.")
    @Nullable
    Integer limit;

    abstract ActivityReport<R> read(Admin admin);

    abstract Table table(List<R> rows);

    /** Returns the sentence that replaces an empty table. */
    abstract String nothing();

    /** Returns what the reader of the table has to know about its numbers, if anything. */
    Optional<String> remark() {
        return Optional.empty();
    }

    @Override
    protected final void run(Admin admin) {
        if (limit != null && limit < 1) {
            throw CliException.usage("--limit must be at least 1, but it is " + limit + '.');
        }
        show(read(admin));
        if (watch) {
            repeat(admin);
        }
    }

    private void repeat(Admin admin) {
        var stopped = new CountDownLatch(1);
        try (var signal = new StopSignal(Duration.ofSeconds(1))) {
            signal.onSignal(stopped::countDown);
            while (!out().checkError() && !stopped.await(WATCH_SECONDS, TimeUnit.SECONDS)) {
                try {
                    show(read(admin));
                } catch (RetriableException e) {
                    warn("No response from " + client.bootstrap() + ". Retrying.");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void show(ActivityReport<R> report) {
        int all = report.rows().size();
        List<R> rows =
                report.rows().subList(0, Math.min(all, Objects.requireNonNullElse(limit, json ? all : TABLE_ROWS)));
        if (json) {
            rows.forEach(row -> print(RecordJson.write(row) + '\n'));
        } else {
            String heading =
                    watch ? (isTerminal() ? CLEAR_SCREEN : "\n") + Amounts.time(System.currentTimeMillis()) + '\n' : "";
            print(heading + (rows.isEmpty() ? nothing() + '\n' : table(rows).text()));
            if (rows.size() < all) {
                print("... and " + (all - rows.size()) + " more. --limit " + all + " shows them.\n");
            }
            remark().ifPresent(text -> print(text + '\n'));
        }
        if (!report.missingBrokers().isEmpty()) {
            warn("The report lacks the part of these brokers, which do not answer: " + report.missingBrokers()
                    + ". Run 'millrace cluster status'.");
        }
        if (report.truncated()) {
            warn(
                    "The report is incomplete, because it has too many rows. Ask for one topic or group, or a shorter time.");
        }
    }

    private static boolean isTerminal() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    }
}
