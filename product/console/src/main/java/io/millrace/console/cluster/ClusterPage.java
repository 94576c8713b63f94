package io.millrace.console.cluster;

import io.millrace.api.report.ActivityQuery;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.BrokerRow;
import io.millrace.api.report.ActivityRows.DiskRow;
import io.millrace.api.report.ActivityRows.TrafficRow;
import io.millrace.api.report.RackRow;
import io.millrace.broker.api.RequestStats;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.console.view.ProblemNote;
import io.millrace.insight.activity.PartitionStates;
import io.millrace.insight.verdict.ClusterVerdict;
import io.millrace.insight.verdict.Diagnosis;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** The overview, and the brokers with their disks. */
public record ClusterPage(ConsoleView view) {
    private static final int RACK_TOPICS_MAX = 20;

    /** Counters since startup: the page computes rates from two answers. */
    private static JsonObject traffic(ActivityReport<TrafficRow> report) {
        return new JsonObject()
                .put("nowMs", System.currentTimeMillis())
                .put("bucketMicros", RequestStats.BUCKET_MICROS)
                .put("rows", report.rows())
                .put("missingBrokers", report.missingBrokers());
    }

    private List<TrafficHistory.Sample> history() throws IOException {
        var report = view.report(Subject.TRAFFIC, ActivityQuery.HISTORY, TrafficRow.class);
        return TrafficHistory.of(report.rows(), System.currentTimeMillis());
    }

    private static int partitions(List<TopicImage> topics) {
        return topics.stream().mapToInt(topic -> topic.partitions().size()).sum();
    }

    /** Traffic is missing if the user may not describe the cluster. With {@code brief}, the verdict is left out. */
    public JsonObject overview(ConsoleRequest request) throws IOException {
        List<TopicImage> topics = view.topics();
        List<TopicImage> external =
                topics.stream().filter(topic -> !ConsoleView.isInternal(topic)).toList();
        boolean seesCluster = view.allowsOnCluster(AclOperation.DESCRIBE);
        ActivityReport<TrafficRow> traffic = seesCluster ? view.report(Subject.TRAFFIC, "", TrafficRow.class) : null;
        List<Integer> silent = traffic == null ? view.silentBrokers() : traffic.missingBrokers();
        JsonObject page = new JsonObject()
                .put("clusterId", view.clusterId())
                .put("broker", view.brokerId())
                .put("brokers", view.brokers().size())
                .put(
                        "running",
                        view.runningBrokers().stream()
                                .filter(id -> !silent.contains(id))
                                .count())
                .put("topics", external.size())
                .put("partitions", partitions(external))
                .put("internalPartitions", partitions(topics) - partitions(external))
                .put("history", seesCluster && request.flag("history") ? history() : List.of())
                .put("traffic", traffic == null ? null : traffic(traffic));
        return request.flag("brief") ? page : ProblemNote.addTo(page, "problems", this::check);
    }

    private void check(Diagnosis diagnosis) {
        ClusterVerdict.run(diagnosis, view.facts(), null);
        diagnosis.check("other topics and groups", () -> {
            if (!view.seesAll()) {
                throw new Diagnosis.NotChecked(
                        "The checks cover only the topics and groups that " + view.user() + " may describe.");
            }
            return "";
        });
    }

    private List<DiskRow> disks() throws IOException {
        return view.report(Subject.DISKS, "", DiskRow.class).rows();
    }

    private List<RackRow> rackTraffic() throws IOException {
        return view.brokers().stream().allMatch(broker -> broker.rack() == null)
                ? List.of()
                : view.report(Subject.RACKS, "", RackRow.class).rows().stream()
                        .limit(RACK_TOPICS_MAX)
                        .toList();
    }

    /** What one broker has to do. */
    private static final class Load {
        private int leaders;
        private int replicas;
        private int behind;
    }

    public JsonObject brokers() throws IOException {
        Map<Integer, Load> loads = new HashMap<>();
        for (TopicImage topic : view.placement().values()) {
            for (PartitionImage partition : topic.partitions()) {
                count(partition, loads);
            }
        }
        int controller = view.controllerId();
        Map<Integer, BrokerRow> processes = new HashMap<>();
        view.report(Subject.BROKERS, "", BrokerRow.class).rows().forEach(row -> processes.put(row.broker(), row));
        return new JsonObject()
                .put("clusterId", view.clusterId())
                .put(
                        "brokers",
                        view.brokers().stream()
                                .map(broker -> json(
                                        broker,
                                        loads.getOrDefault(broker.id(), new Load()),
                                        broker.id() == controller,
                                        processes.get(broker.id())))
                                .toList())
                .put("directories", disks())
                .put("racks", rackTraffic());
    }

    private static void count(PartitionImage partition, Map<Integer, Load> loads) {
        boolean underReplicated = PartitionStates.isUnderReplicated(partition);
        for (int replica : partition.replicas()) {
            Load load = loads.computeIfAbsent(replica, _ -> new Load());
            load.replicas++;
            load.leaders += partition.leader() == replica ? 1 : 0;
            load.behind += underReplicated && !partition.inSync().contains(replica) ? 1 : 0;
        }
    }

    private JsonObject json(BrokerRegistration broker, Load load, boolean isController, @Nullable BrokerRow process) {
        return new JsonObject()
                .put("id", broker.id())
                .put("running", !broker.fenced() && process != null)
                .put("fenced", broker.fenced())
                .put("controller", isController && process != null)
                .put(MovesPage.basis(view, broker))
                .put("cordoned", view.isCordoned(broker))
                .put("maintenance", view.isInMaintenance(broker))
                .put("rack", broker.rack())
                .put("version", process == null ? "" : process.version())
                .put("commit", process == null ? "" : process.commit())
                .put(
                        "addresses",
                        broker.endpoints().stream()
                                .map(endpoint -> endpoint.host() + ":" + endpoint.port())
                                .toList())
                .put("leaders", load.leaders)
                .put("replicas", load.replicas)
                .put("behind", load.behind);
    }
}
