package io.millrace.broker.console;

import io.millrace.broker.api.RequestStats;
import io.millrace.broker.metrics.PartitionStates;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;

/** The overview, and the brokers with their disks. */
final class ClusterPage {
    private static final double NANOS_PER_MS = 1e6;

    private final ConsoleView view;

    ClusterPage(ConsoleView view) {
        this.view = view;
    }

    /** Counters since startup: the page computes rates from two answers. */
    JsonObject overview() {
        ClusterImage image = view.image();
        List<JsonObject> requests = new ArrayList<>();
        for (RequestStats.ApiStats stats : view.network().requestStats().snapshot()) {
            if (stats.key() == ApiKeys.PRODUCE || stats.key() == ApiKeys.FETCH) {
                requests.add(new JsonObject()
                        .put("api", stats.key().name)
                        .put("count", stats.count())
                        .put("errors", stats.errors())
                        .put("buckets", stats.buckets()));
            }
        }
        return new JsonObject()
                .put("nowMs", System.nanoTime() / NANOS_PER_MS)
                .put("clusterId", image.clusterId())
                .put("broker", view.brokerId())
                .put("brokers", image.brokers().size())
                .put("running", view.runningBrokers().size())
                .put("topics", image.topics().size())
                .put(
                        "partitions",
                        image.topics().values().stream()
                                .mapToInt(topic -> topic.partitions().size())
                                .sum())
                .put("connections", view.network().connectionCount())
                .put("receivedBytes", view.network().traffic().receivedBytes())
                .put("sentBytes", view.network().traffic().sentBytes())
                .put("bucketMicros", RequestStats.BUCKET_MICROS)
                .put("requests", requests)
                .put("problems", Problems.find(image, LogDirUsage.read(view).directories()));
    }

    /** What one broker has to do. */
    private static final class Load {
        private int leaders;
        private int replicas;
        private int behind;
    }

    JsonObject brokers() {
        ClusterImage image = view.image();
        Map<Integer, Load> loads = new HashMap<>();
        for (TopicImage topic : image.topics().values()) {
            for (PartitionImage partition : topic.partitions()) {
                count(partition, loads);
            }
        }
        int controller = view.controller().getAsInt();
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
                        LogDirUsage.read(view).directories().stream()
                                .map(dir -> new JsonObject()
                                        .put("broker", dir.broker())
                                        .put("path", dir.path())
                                        .put("online", dir.online())
                                        .put("totalBytes", dir.totalBytes())
                                        .put("usableBytes", dir.usableBytes()))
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

    private static JsonObject json(BrokerRegistration broker, Load load, boolean isController) {
        return new JsonObject()
                .put("id", broker.id())
                .put("running", !broker.fenced())
                .put("controller", isController)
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
