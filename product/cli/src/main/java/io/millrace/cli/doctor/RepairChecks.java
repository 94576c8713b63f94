package io.millrace.cli.doctor;

import io.millrace.broker.activity.ActivityQuery.Subject;
import io.millrace.broker.activity.RepairRow;
import io.millrace.cli.doctor.Diagnosis.Level;
import java.util.function.IntPredicate;
import org.apache.kafka.clients.admin.Admin;

/** Reports brokers in maintenance, the state of repairs, and automatic moves that an existing cluster has not turned on. */
final class RepairChecks {
    private RepairChecks() {}

    static String run(Diagnosis diagnosis, Admin admin, IntPredicate selected) {
        for (RepairRow row :
                BrokerChecks.read(admin, Subject.REPAIR, "", RepairRow.class).rows()) {
            if (selected.test(row.broker())) {
                diagnosis.add(
                        row.kind().equals(RepairRow.HINT) ? Level.HINT : Level.WARNING,
                        row.finding() + '.',
                        row.action());
            }
        }
        return "No broker is in maintenance, and no repair is pending.";
    }
}
