package io.millrace.insight.activity;

import io.millrace.api.report.OutageRow;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.SlowBrokers;
import io.millrace.metadata.config.keys.BrokerMoveKeys;
import io.millrace.metadata.controller.AutomationSettings;
import io.millrace.metadata.move.Outage;
import io.millrace.metadata.move.Outage.Cause;
import io.millrace.system.Amounts;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Describes the automatic repair and balancing, maintenance and slow brokers. Each broker has the same findings. */
public final class OutageFindings {
    private static final long MINUTE_MS = 60_000;

    private OutageFindings() {}

    /** Returns the findings for the cluster. Each broker has the same. */
    public static List<OutageRow> of(ClusterImage image, AutomationSettings settings) {
        List<OutageRow> rows = new ArrayList<>();
        new TreeMap<>(image.moves().maintenance()).forEach((id, sinceMs) -> rows.add(maintenance(id, sinceMs)));
        SlowBrokers.marks(image).forEach(mark -> rows.add(slow(mark)));
        image.moves().outages().forEach(outage -> rows.add(outage(outage, settings)));
        if (!image.moves().onByDefault() && !(settings.repair() && settings.balance())) {
            rows.add(hint(settings));
        }
        return rows;
    }

    private static OutageRow maintenance(int id, long sinceMs) {
        return new OutageRow(
                OutageRow.MAINTENANCE,
                id,
                "",
                "Broker " + id + " is in maintenance since "
                        + Instant.ofEpochMilli(sinceMs).truncatedTo(ChronoUnit.SECONDS),
                "Its replicas are not rebuilt if it is lost, and balancing rests. When you have finished, run 'millrace cluster maintenance "
                        + id + " --end'.");
    }

    private static OutageRow slow(SlowBrokers.Mark mark) {
        return new OutageRow(
                OutageRow.SLOW,
                mark.brokerId(),
                "",
                "Broker " + mark.brokerId() + " is demoted, because "
                        + mark.evidence().describe(),
                mark.evidence().advice() + " It returns by itself when it has kept up for "
                        + Amounts.duration(mark.returnAfterMs()) + ". Until then, stop no other broker.");
    }

    private static OutageRow outage(Outage outage, AutomationSettings settings) {
        int id = outage.brokerId();
        String replicas = "The replicas "
                + (outage.cause() == Cause.ABSENT_BROKER ? "of the absent broker " : "on the failed disk of broker ")
                + id;
        Explanation text =
                explain(outage, TimeUnit.NANOSECONDS.toMillis(settings.repairDelayNanos()) - outage.elapsedMs());
        return new OutageRow(OutageRow.OUTAGE, id, outage.state().label(), replicas + ' ' + text.finding, text.action);
    }

    private record Explanation(String finding, String action) {}

    private static Explanation explain(Outage outage, long delayLeftMs) {
        return switch (outage.state()) {
            case DELAY ->
                new Explanation(
                        "will be rebuilt within " + Math.max(1, Math.ceilDiv(delayLeftMs, MINUTE_MS))
                                + " min, unless they return or no other broker can take them",
                        "To start sooner, lower auto.repair.delay.ms. To prevent it, run 'millrace cluster maintenance "
                                + outage.brokerId() + "'.");
            case MAINTENANCE ->
                new Explanation(
                        "are not rebuilt, because the broker is in maintenance",
                        "If they are lost, run 'millrace cluster maintenance " + outage.brokerId() + " --end'.");
            case TOO_MANY_ABSENT ->
                new Explanation(
                        "are not rebuilt, because a third or more of the brokers are absent, which suggests a network fault",
                        "Check the network, and start the brokers. If they are lost for good, run 'millrace cluster drain BROKER' for each.");
            case COPYING ->
                new Explanation(
                        "are being rebuilt on other brokers",
                        "To finish sooner, raise auto.move.max.bytes.per.second.");
            case NO_BROKER ->
                new Explanation(
                        "cannot be rebuilt, because each broker that accepts replicas has these partitions already",
                        "Repair the broker, or add one with 'millrace cluster add'. Brokers accept none while they are cordoned, in maintenance, or have a failed disk.");
            case NO_SPACE ->
                new Explanation(
                        "cannot be rebuilt, because no other broker has the space",
                        "Add a broker or space, or shorten the retention of large topics. 'millrace cluster disks' shows the free space.");
            case NO_LEADER ->
                new Explanation(
                        "cannot be rebuilt, because their partitions have no leader to copy from",
                        "Start the brokers that are down, or mount their disks. If the records are lost, delete the topics.");
            case USER_REASSIGNMENT ->
                new Explanation(
                        "are not rebuilt, because a user is reassigning their partitions",
                        "Let the reassignment finish. If it waits for these replicas, cancel it in the console.");
            case NO_LOAD_REPORTS ->
                new Explanation(
                        "will be rebuilt when all running brokers have reported their free space to the controller",
                        "This takes some seconds after the controller has changed. If it stays, look for a broker with a stalled disk.");
        };
    }

    private static OutageRow hint(AutomationSettings settings) {
        boolean areBothOff = !settings.repair() && !settings.balance();
        String off = settings.repair() ? "balancing is" : "repair is";
        String keys = (settings.repair() ? "" : " " + BrokerMoveKeys.REPAIR_ENABLE + "=true")
                + (settings.balance() ? "" : " " + BrokerMoveKeys.BALANCE_ENABLE + "=true");
        return new OutageRow(
                OutageRow.HINT,
                OutageRow.NO_BROKER,
                "",
                "Automatic " + (areBothOff ? "repair and balancing are" : off)
                        + " off, as in all clusters that were created below feature level 7",
                "To let the cluster move replicas by itself, run 'millrace config set" + keys + "'.");
    }
}
