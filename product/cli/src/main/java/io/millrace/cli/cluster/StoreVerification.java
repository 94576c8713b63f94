package io.millrace.cli.cluster;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.StoreRow;
import io.millrace.api.report.VerifyCall.Target;
import io.millrace.api.report.VerifyRow;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.cli.report.ActivityClient;
import io.millrace.remote.verify.ObjectLoss;
import io.millrace.system.Amounts;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@code cluster verify} that concerns the object store.
 *
 * @param brokers empty for a cluster without a store
 */
record StoreVerification(List<VerifyRow> brokers, ActivityReport<ObjectLoss> losses) {
    /** @param check runs a check on all brokers to its end */
    static StoreVerification run(Admin admin, String topic, boolean downloads, Function<Target, VerifyProgress> check) {
        boolean hasStore = ActivityClient.rows(admin, Subject.STORE, "", StoreRow.class)
                .anyMatch(row -> !row.url().isEmpty());
        if (!hasStore) {
            return new StoreVerification(List.of(), new ActivityReport<>(List.of(), List.of(), false));
        }
        VerifyProgress progress = check.apply(downloads ? Target.READ_OBJECTS : Target.FIND_OBJECTS);
        if (progress.sum(VerifyRow::rebuiltIndexes) > 0
                && !losses(admin, topic).rows().isEmpty()) {
            // One broker may have uploaded what another has reported before.
            var _ = check.apply(Target.FIND_OBJECTS);
        }
        return new StoreVerification(progress.results(), losses(admin, topic));
    }

    private static ActivityReport<ObjectLoss> losses(Admin admin, String topic) {
        return ActivityClient.read(admin, Subject.LOST_OBJECTS, topic, ObjectLoss.class);
    }

    boolean hasRepaired() {
        return brokers.stream().anyMatch(row -> row.rebuiltIndexes() > 0);
    }

    List<Integer> unchecked() {
        return brokers.stream()
                .filter(row ->
                        !row.failure().isEmpty() || losses.missingBrokers().contains(row.broker()))
                .map(VerifyRow::broker)
                .toList();
    }

    /** Returns the number of findings, without those of older restore points. */
    long lost() {
        return losses.rows().stream().filter(ObjectLoss::needed).count();
    }

    List<Map<String, @Nullable Object>> brokerFields() {
        return brokers.stream()
                .map(row -> JsonText.object(
                        "type",
                        "store",
                        "broker",
                        row.broker(),
                        "bytes",
                        row.bytes(),
                        "badObjects",
                        row.damagedRanges(),
                        "uploadedAgain",
                        row.rebuiltIndexes(),
                        "failure",
                        row.failure()))
                .toList();
    }

    String text() {
        if (brokers.isEmpty()) {
            return "";
        }
        var table = new Table("BROKER", "DOWNLOADED", "BAD OBJECTS", "UPLOADED AGAIN", "RESULT");
        for (VerifyRow row : brokers) {
            table.row(
                    row.broker(),
                    Amounts.bytes((double) row.bytes()),
                    row.damagedRanges(),
                    row.rebuiltIndexes(),
                    row.failure().isEmpty() ? "checked" : row.failure());
        }
        return "\nObject store:\n" + table.text()
                + losses.rows().stream()
                        .map(row ->
                                '\n' + Table.printable(row.finding()) + "\n-> " + Table.printable(row.action()) + '\n')
                        .collect(Collectors.joining());
    }
}
