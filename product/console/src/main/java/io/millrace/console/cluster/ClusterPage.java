package io.millrace.console.cluster;

import io.millrace.broker.api.RequestStats;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.CordonedLogDirs;
import io.millrace.monitoring.activity.ActivityRows.DiskRow;
import io.millrace.monitoring.activity.RowJson;
import io.millrace.monitoring.metrics.PartitionStates;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;

/** The overview, and the brokers with their disks. */
public final class ClusterPage {
    private final ConsoleView view;

    public ClusterPage(ConsoleView view) {
        this.view = view;
    }

    /** Counters since startup: the page computes rates from two answers. */
    private JsonObject traffic() {
        var report = view.activity().traffic(view.access());
        return new JsonObject()
                .put("nowMs", System.currentTimeMillis())
                .put("bucketMicros", RequestStats.BUCKET_MICROS)
                .put("rows", report.rows().stream().map(RowJson::fields).toList())
                .put("missingBrokers", report.missingBrokers());
    }

    /** Traffic and disks are missing if the user may not describe the cluster. */
    public JsonObject overview() {
        ClusterImage image = view.image();
        List<TopicImage> topics = view.topics();
        List<TopicImage> external =
                topics.stream().filter(topic -> !Topic.isInternal(topic.name())).toList();
        boolean seesCluster = view.access().allowsOnCluster(AclOperation.DESCRIBE);
        List<DiskRow> disks = seesCluster ? view.activity().disks(view.access()).rows() : List.of();
        return new JsonObject()
                .put("clusterId", image.clusterId())
                .put("broker", view.brokerId())
                .put("brokers", image.brokers().size())
                .put("running", view.runningBrokers().size())
                .put("topics", external.size())
                .put(
                        "partitions",
                        external.stream()
                                .mapToInt(topic -> topic.partitions().size())
                                .sum())
                .put("traffic", seesCluster ? traffic() : null)
                .put("problems", Problems.find(image, topics, disks));
    }

    /** What one broker has to do. */
    private static final class Load {
        private int leaders;
        private int replicas;
        private int behind;
    }

    public JsonObject brokers() {
        view.access().requireOnCluster(AclOperation.DESCRIBE);
        ClusterImage image = view.image();
        Map<Integer, Load> loads = new HashMap<>();
        for (TopicImage topic : image.topics().values()) {
            for (PartitionImage partition : topic.partitions()) {
                count(partition, loads);
            }
        }
        int controller = view.sources().controller().getAsInt();
        return new JsonObject()
                .put("clusterId", image.clusterId())
                .put(
                        "brokers",
                        image.brokers().values().stream()
                                .sorted(Comparator.comparingInt(BrokerRegistration::id))
                                .map(broker -> json(
                                        broker, loads.getOrDefault(broker.id(), new Load()), broker.id() == controller))
                                .toList())
                .put(
                        "directories",
                        view.activity().disks(view.access()).rows().stream()
                                .map(RowJson::fields)
                                .toList());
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

    private JsonObject json(BrokerRegistration broker, Load load, boolean isController) {
        return new JsonObject()
                .put("id", broker.id())
                .put("running", !broker.fenced())
                .put("controller", isController)
                .put("cordoned", CordonedLogDirs.coverAll(view.image(), broker))
                .put("rack", broker.rack())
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
