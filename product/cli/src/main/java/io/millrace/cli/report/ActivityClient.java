package io.millrace.cli.report;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ReportCall;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/** Asks a broker for a report on the whole cluster. */
public final class ActivityClient {
    private ActivityClient() {}

    /** Returns nothing if the broker has no such report, as with Apache Kafka. */
    public static <R extends Record> Optional<ActivityReport<R>> find(
            Admin admin, Subject subject, String argument, Class<R> type) {
        return ReportCall.find(AdminCommand.operations(admin), subject, argument, type);
    }

    /** Returns no rows if the broker has no such report. */
    public static <R extends Record> Stream<R> rows(Admin admin, Subject subject, String argument, Class<R> type) {
        return find(admin, subject, argument, type).stream().flatMap(report -> report.rows().stream());
    }

    /** @throws CliException if the broker has no such report */
    public static <R extends Record> ActivityReport<R> read(
            Admin admin, Subject subject, String argument, Class<R> type) {
        return find(admin, subject, argument, type)
                .orElseThrow(
                        () -> CliException.failed(
                                "The broker has no activity reports: it is Apache Kafka, or an older Millrace. 'topic describe', 'group describe' and 'cluster status' work without them."));
    }
}
