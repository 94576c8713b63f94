package io.millrace.cli.cluster;

import io.millrace.api.report.ActivityQuery;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.BalanceRow;
import io.millrace.cli.report.ActivityClient;
import io.millrace.metadata.balance.BalancePlan;
import io.millrace.metadata.balance.BalancePlanner;
import io.millrace.metadata.balance.Goal;
import io.millrace.metadata.balance.MeasuredPartition;
import io.millrace.metadata.balance.PlacedPartition;
import io.millrace.metadata.balance.ReplicaMove;
import io.millrace.metadata.load.DiskSpace;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/**
 * The plan of {@code cluster rebalance}. A broker makes it, because it knows traffic, shared file systems and pinned partitions. For Apache Kafka
 * the command runs the same planner itself, on counts and sizes alone.
 *
 * @param reasons the moves, each with its reason
 * @param remaining what is still uneven after the moves
 * @param pinned number of the moves that concern pinned partitions
 */
record RebalancePlan(Map<ReplicaMove, String> reasons, List<String> remaining, int pinned) {
    static RebalancePlan of(Admin admin, ClusterLayout layout, boolean keepPinned) {
        return ActivityClient.find(
                        admin, Subject.BALANCE, keepPinned ? ActivityQuery.KEEP_PINNED : "", BalanceRow.class)
                .map(report -> fromReport(layout, report))
                .orElseGet(() -> fromLayout(layout));
    }

    List<ReplicaMove> moves() {
        return List.copyOf(reasons.keySet());
    }

    private static RebalancePlan fromReport(ClusterLayout layout, ActivityReport<BalanceRow> report) {
        Map<TopicPartition, PlacedPartition> known = new HashMap<>();
        layout.partitions().forEach(each -> known.put(new TopicPartition(each.topic(), each.partition()), each));
        Map<ReplicaMove, String> reasons = new LinkedHashMap<>();
        List<String> remaining = new ArrayList<>();
        int pinned = 0;
        int skipped = 0;
        for (BalanceRow row : report.rows()) {
            PlacedPartition partition = known.get(new TopicPartition(row.topic(), row.partition()));
            if (row.topic().isEmpty()) {
                remaining.add(row.reason());
            } else if (partition == null || !partition.replicas().equals(row.before())) {
                skipped++;
            } else {
                reasons.put(new ReplicaMove(partition, row.after()), row.reason());
                pinned += row.pinned() ? 1 : 0;
            }
        }
        if (skipped > 0) {
            remaining.add(PartitionNames.count(skipped)
                    + " should move, but have just changed, or you may not describe them");
        }
        if (report.truncated()) {
            remaining.add("the plan is too long for one run; run the command again afterwards");
        }
        return new RebalancePlan(reasons, remaining, pinned);
    }

    static RebalancePlan fromLayout(ClusterLayout layout) {
        List<MeasuredPartition> partitions = layout.partitions().stream()
                .map(partition -> {
                    Integer leader =
                            layout.leadersInSync().get(new TopicPartition(partition.topic(), partition.partition()));
                    return new MeasuredPartition(
                            partition, leader == null ? -1 : leader, leader != null, 0, 0, Map.of(), Optional.empty());
                })
                .toList();
        BalancePlan plan =
                BalancePlanner.plan(layout.brokers(), partitions, new DiskSpace(Map.of()), EnumSet.allOf(Goal.class));
        Map<ReplicaMove, String> reasons = new LinkedHashMap<>();
        plan.moves().forEach(move -> reasons.put(move.change(), move.reason()));
        List<String> remaining = new ArrayList<>();
        long unsettled = layout.reassignments().size()
                + partitions.stream().filter(partition -> !partition.movable()).count();
        if (unsettled > 0) {
            remaining.add(unsettled + " partition(s) are moving already or not in sync");
        }
        remaining.addAll(plan.remaining());
        return new RebalancePlan(reasons, remaining, 0);
    }
}
