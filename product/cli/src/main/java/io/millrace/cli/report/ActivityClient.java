package io.millrace.cli.report;

import io.millrace.broker.activity.ActivityQuery;
import io.millrace.broker.activity.ActivityQuery.Subject;
import io.millrace.broker.activity.ActivityReport;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Asks a broker for a report on the whole cluster. */
public final class ActivityClient {
    private ActivityClient() {}

    /** Returns nothing if the broker has no such report, as with Apache Kafka. */
    public static <R extends Record> Optional<ActivityReport<R>> find(
            Admin admin, Subject subject, String argument, Class<R> type) {
        var resource = new ConfigResource(
                ConfigResource.Type.TOPIC, new ActivityQuery(false, subject, argument).resourceName());
        Map<String, String> entries = new HashMap<>();
        try {
            AdminCommand.await(admin.describeConfigs(List.of(resource)).values().get(resource))
                    .entries()
                    .forEach(entry -> entries.put(entry.name(), entry.value()));
            return Optional.of(ActivityReport.parse(type, entries));
        } catch (InvalidTopicException | UnknownTopicOrPartitionException unsupported) {
            return Optional.empty();
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "Cannot read the broker's report: " + e.getMessage()
                            + ". Use the same version of Millrace as the broker.",
                    e);
        }
    }

    /** @throws CliException if the broker has no such report */
    public static <R extends Record> ActivityReport<R> read(
            Admin admin, Subject subject, String argument, Class<R> type) {
        return find(admin, subject, argument, type)
                .orElseThrow(
                        () -> new CliException(
                                ExitCode.FAILED,
                                "The broker has no activity reports: it is Apache Kafka, or an older Millrace. 'topic describe', 'group describe' and 'cluster status' work without them."));
    }
}
