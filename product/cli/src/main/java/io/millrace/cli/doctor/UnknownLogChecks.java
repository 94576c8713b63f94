package io.millrace.cli.doctor;

import io.millrace.broker.activity.ActivityQuery.Subject;
import io.millrace.broker.activity.UnknownLogRow;
import io.millrace.cli.report.ActivityClient;
import java.util.function.IntPredicate;
import org.apache.kafka.clients.admin.Admin;

/** Checks for logs that the cluster's metadata does not know. */
final class UnknownLogChecks {
    private UnknownLogChecks() {}

    static String run(Diagnosis diagnosis, Admin admin, IntPredicate selected) {
        ActivityClient.find(admin, Subject.UNKNOWN, "", UnknownLogRow.class)
                .ifPresent(
                        report -> diagnosis.addForAny(
                                Diagnosis.Level.WARNING,
                                "Brokers keep logs that the metadata does not know, and clients cannot read",
                                report.rows().stream()
                                        .filter(row -> selected.test(row.broker()))
                                        .map(row -> row.topic().isEmpty() ? row.topicId() : row.topic())
                                        .distinct(),
                                "List them with 'millrace topic unknown'. Then run 'millrace topic adopt TOPIC' or 'millrace topic discard TOPIC'."));
        return "";
    }
}
