package io.millrace.api.report;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.operation.OperationType;
import java.util.Locale;
import java.util.Optional;

/** Reads one report of the cluster, as far as the caller may see it. */
public final class ReportCall {
    /** @param argument see {@link ActivityQuery} */
    public record Request(String argument) {}

    private ReportCall() {}

    /** Returns empty if the broker has no such report. */
    public static <R extends Record> Optional<ActivityReport<R>> find(
            OperationClient client, Subject subject, String argument, Class<R> row) {
        return client.find(
                OperationType.json(name(subject), Request.class, bytes -> ActivityReport.decode(row, bytes)),
                new Request(argument));
    }

    /** For clients within a broker, which has all reports. */
    public static <R extends Record> ActivityReport<R> read(
            OperationClient client, Subject subject, String argument, Class<R> row) {
        return find(client, subject, argument, row).orElseThrow();
    }

    public static String name(Subject subject) {
        return "Report." + subject.name().toLowerCase(Locale.ROOT);
    }
}
