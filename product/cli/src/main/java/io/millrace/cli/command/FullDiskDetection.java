package io.millrace.cli.command;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityRows.DiskRow;
import io.millrace.api.report.ReportCall;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.KafkaStorageException;

/** Explains a write that has failed because a disk is full. Kafka's producer repeats such a write, and then reports only a timeout. */
public final class FullDiskDetection {
    /** Ends the message of an expired record while its cause is unknown. */
    static final String POSSIBLE_CAUSES = "A disk may be full, or a partition may lack its leader or in-sync replicas:"
            + " 'millrace doctor' names the cause. --timeout SECONDS waits longer.";

    private FullDiskDetection() {}

    /** Returns the same failure unless it is that of a write, and a broker reports a full disk to this user. */
    public static CliException explain(CliException failure, ClientOptions client) {
        boolean isOfWrite = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause ->
                        cause instanceof KafkaStorageException || ClientFailure.EXPIRED_RECORDS.matches(cause));
        if (!isOfWrite) {
            return failure;
        }
        List<DiskRow> full;
        try (Admin admin = client.admin()) {
            full = ReportCall.find(AdminCommand.operations(admin), Subject.DISKS, "", DiskRow.class).stream()
                    .flatMap(report -> report.rows().stream())
                    .filter(disk -> disk.online() && disk.full())
                    .toList();
        } catch (KafkaException | CliException e) {
            failure.addSuppressed(e);
            return failure;
        }
        return full.isEmpty() ? failure : withDisks(failure, full);
    }

    private static CliException withDisks(CliException failure, List<DiskRow> full) {
        String disks = full.stream()
                .map(disk -> "The disk with " + disk.directory() + " of broker " + disk.broker() + " is full.")
                .collect(Collectors.joining(" "));
        return CliException.failed(
                String.valueOf(failure.getMessage())
                                .replace(POSSIBLE_CAUSES, "")
                                .strip() + ' ' + disks
                        + " Add space, or purge large topics or shorten their retention: 'millrace topic top --by size' lists them.",
                failure);
    }
}
