package io.millrace.cli.doctor;

import io.millrace.cli.doctor.Diagnosis.Level;
import io.millrace.cli.report.ActivityClient;
import io.millrace.monitoring.activity.ActivityQuery.Subject;
import io.millrace.monitoring.activity.ActivityReport;
import io.millrace.monitoring.activity.ActivityRows.BrokerRow;
import io.millrace.monitoring.activity.DamageRow;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import org.apache.kafka.clients.admin.Admin;

/** Checks the damaged records that the brokers know of. */
final class DamageChecks {
    private static final int NAMED_MAX = 20;

    private DamageChecks() {}

    /** @param brokers the brokers that have sent their state */
    static String run(Diagnosis diagnosis, Admin admin, IntPredicate selected, List<BrokerRow> brokers) {
        List<Integer> all = brokers.stream().map(BrokerRow::broker).toList();
        ActivityReport<DamageRow> report = ActivityClient.find(admin, Subject.DAMAGE, "", DamageRow.class)
                .orElse(new ActivityReport<>(List.of(), all, false));
        List<DamageRow> rows = report.rows().stream()
                .filter(row -> selected.test(row.broker()))
                .sorted(Comparator.comparing(DamageRow::repairsItself))
                .toList();
        rows.stream()
                .limit(NAMED_MAX)
                .forEach(row ->
                        diagnosis.add(row.repairsItself() ? Level.WARNING : Level.ERROR, row.finding(), row.action()));
        if (rows.size() > NAMED_MAX) {
            diagnosis.warning(
                    (rows.size() - NAMED_MAX) + " more ranges are damaged.", "'millrace cluster verify' lists all.");
        }
        for (BrokerRow broker : brokers) {
            if (broker.corruptBatches() > 0 && rows.stream().noneMatch(row -> row.broker() == broker.broker())) {
                earlierDamage(diagnosis, broker, report.missingBrokers().contains(broker.broker()));
            }
        }
        List<Integer> missing =
                report.missingBrokers().stream().filter(selected::test).toList();
        return "No damaged records are known."
                + (missing.isEmpty() ? "" : " Brokers that did not report theirs: " + missing + '.');
    }

    private static void earlierDamage(Diagnosis diagnosis, BrokerRow broker, boolean isUnknown) {
        if (isUnknown) {
            diagnosis.error(
                    "Broker " + broker.broker() + " has read corrupt batches.",
                    "Run 'millrace doctor --data DIR' on its machine.");
        } else {
            diagnosis.warning(
                    "Broker " + broker.broker() + " has no damaged records now, but has found some since its start.",
                    "Its log names them. Check its disks and memory, and run 'millrace cluster verify'.");
        }
    }
}
