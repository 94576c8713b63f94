package io.millrace.monitoring.metrics;

import io.millrace.admin.connector.ConnectorReports;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.http.HttpBudgets;
import io.millrace.insight.activity.BrokerActivity;
import io.millrace.insight.activity.RackTraffic;
import io.millrace.insight.lag.ConsumerLag;
import io.millrace.insight.lag.CoordinatedGroups;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.clock.ClockStatus;
import io.millrace.metadata.controller.QuorumState;
import io.millrace.monitoring.telemetry.PushedMetrics;
import io.millrace.network.NetworkServer;
import io.millrace.queues.redrive.DeadLetterCounter;
import io.millrace.queues.share.SharePartitions;
import io.millrace.replication.Replicas;
import io.millrace.replication.repair.RepairEvents;
import io.millrace.storage.FlushTimes;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStore.Directory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Collects the metrics of this broker at each scrape. Thread-safe; it may wait for a disk. */
public final class BrokerMetrics {
    private final MetadataLog metadata;
    private final LogStore logs;
    private final Replicas replicas;
    private final NetworkServer network;
    private final Counts counts;
    private final BrokerActivity activity;
    private final PartitionMetrics partitionMetrics;
    private final List<MetricsSource> others;

    /**
     * @param clients what is reported about clients
     */
    public BrokerMetrics(
            BrokerHealth health,
            LogStore logs,
            BrokerActivity activity,
            NetworkServer network,
            Counts counts,
            Clients clients,
            Cluster cluster) {
        this.metadata = health.metadata();
        this.logs = logs;
        this.replicas = health.replicas();
        this.activity = activity;
        this.network = network;
        this.counts = counts;
        LeadershipMetrics leadership = new LeadershipMetrics(replicas.brokerId());
        metadata.subscribe(leadership);
        this.partitionMetrics = new PartitionMetrics(metadata, replicas, cluster.partitionsMax());
        this.others = List.of(
                new TrafficMetrics(metadata, replicas),
                new RequestMetrics(network.requestStats()),
                new ReplicationMetrics(metadata, replicas),
                leadership,
                new MoveMetrics(metadata),
                new TieringMetrics(activity.tiering()),
                new QuorumMetrics(health, cluster.quorum(), partitionMetrics::addOfController),
                new ListenerMetrics(network),
                new DependencyMetrics(activity),
                new RequestMemoryMetrics(network, clients.http()),
                new LagMetrics(clients.groups(), clients.lag(), cluster.partitionsMax()),
                new ShareGroupMetrics(clients.shares()),
                new DeadLetterMetrics(clients.deadLetters()),
                new ConnectorMetrics(clients.connectors(), replicas.brokerId()),
                new TableMetrics(metadata, replicas.brokerId()),
                new ClientMetrics(clients.pushed()),
                clients.registry());
    }

    /**
     * What is reported about the whole cluster.
     *
     * @param quorum asks for the state of the metadata quorum
     * @param partitionsMax bounds the partitions, and the committed offsets, that have series of their own
     */
    public record Cluster(Supplier<CompletableFuture<QuorumState>> quorum, int partitionsMax) {}

    /**
     * The clients of this broker.
     *
     * @param groups the consumer groups that this broker coordinates
     * @param shares the partitions that share groups read from this broker
     * @param pushed the metrics that clients push
     */
    public record Clients(
            CoordinatedGroups groups,
            ConsumerLag lag,
            SharePartitions shares,
            DeadLetterCounter deadLetters,
            ConnectorReports connectors,
            PushedMetrics pushed,
            RegistryMetrics registry,
            HttpBudgets http) {}

    /**
     * What the background work of this broker has done since startup.
     *
     * @param hungTransactions number of hanging transactions that were aborted
     */
    public record Counts(LongSupplier hungTransactions, RepairEvents repairs, Supplier<StandbyStatus> standby) {}

    /** @param clusterName labels every series, unless it is empty */
    public List<MetricFamily> collect(String clusterName) {
        MetricFamilies metrics = MetricFamilies.ofCluster(clusterName);
        List<Directory> directories = logs.directories();
        addDirectories(metrics, directories);
        addPartitions(metrics, metadata.image());
        addSizes(metrics, directories);
        partitionMetrics.addOfBroker(metrics, directories);
        addClock(metrics, metadata.clockStatus());
        new DamageMetrics(activity.damage(), counts.repairs()).addTo(metrics);
        new RackMetrics(RackTraffic.of(metadata.image(), replicas).toList()).addTo(metrics);
        new StandbyMetrics(counts.standby().get()).addTo(metrics);
        metrics.counter(
                        "millrace_hung_transactions_total",
                        "Hanging transactions that were aborted: open for too long and unknown to every transaction"
                                + " coordinator.")
                .sample(counts.hungTransactions().getAsLong());
        metrics.gauge("millrace_connections", "Open client connections.").sample(network.connectionCount());
        metrics.counter("millrace_network_received_bytes_total", "Bytes received from clients.")
                .sample(network.traffic().receivedBytes());
        metrics.counter("millrace_network_sent_bytes_total", "Bytes sent to clients.")
                .sample(network.traffic().sentBytes());
        others.forEach(source -> source.addTo(metrics));
        new MemoryMetrics(activity.memory()).addTo(metrics);
        addThrottledClients(metrics);
        new ActivityMetrics(activity, directories).addTo(metrics);
        metrics.histogram("millrace_log_flush_seconds", "Time to make one round of appends durable.");
        logs.flushTimes()
                .forEach((directory, times) -> metrics.buckets(
                        "directory",
                        directory.toString(),
                        FlushTimes.BUCKET_MICROS,
                        times.buckets(),
                        times.totalNanos()));
        return metrics.families();
    }

    private static void addClock(MetricFamilies metrics, ClockStatus clock) {
        metrics.gauge(
                        "millrace_clock_error_seconds",
                        "Distance of this machine's clock from the time that the voters agree on, or the size of a"
                                + " jump that the broker does not follow yet. 0 within the tolerance.")
                .sample(Math.abs(clock.errorMs()) / 1000);
        metrics.gauge(
                        "millrace_expiry_wait_seconds",
                        "Time until the broker follows a jump of the clock or a long stop.")
                .sample(Math.ceilDiv(clock.waitMs(), 1000));
    }

    private void addThrottledClients(MetricFamilies metrics) {
        metrics.counter(
                "millrace_client_throttle_ms_total",
                "Time for which clients were told to wait because they exceeded a quota. An empty user or client id"
                        + " stands for all that share the quota.");
        network.clientQuotas()
                .forEachThrottled((owner, waitMs) -> metrics.sample(
                        waitMs,
                        "quota",
                        owner.key().key(),
                        owner.key().isForAddresses() ? "ip" : "user",
                        owner.user(),
                        "client_id",
                        owner.clientId()));
    }

    private static void addDirectories(MetricFamilies metrics, List<Directory> directories) {
        metrics.gauge("millrace_log_directories_offline", "Log directories that have failed.")
                .sample(directories.stream()
                        .filter(directory -> !directory.online())
                        .count());
        metrics.gauge("millrace_log_directory_online", "1 if the log directory is online, 0 if it has failed.");
        addEach(metrics, directories, directory -> directory.online() ? 1 : 0);
        metrics.gauge(
                "millrace_log_directory_full",
                "1 if produce requests are rejected because free space on the volume is below the reserve.");
        addEach(metrics, directories, directory -> directory.full() ? 1 : 0);
        List<Directory> withKnownSize = directories.stream()
                .filter(directory -> directory.totalBytes() >= 0)
                .toList();
        metrics.gauge("millrace_log_directory_volume_bytes", "Size of the volume of the log directory.");
        addEach(metrics, withKnownSize, Directory::totalBytes);
        metrics.gauge("millrace_log_directory_usable_bytes", "Free space on the volume of the log directory.");
        addEach(metrics, withKnownSize, Directory::usableBytes);
    }

    private static void addEach(MetricFamilies metrics, List<Directory> directories, ToLongFunction<Directory> value) {
        directories.forEach(
                directory -> metrics.sample("directory", directory.path().toString(), value.applyAsLong(directory)));
    }

    private void addPartitions(MetricFamilies metrics, ClusterImage image) {
        long partitions = 0;
        long offline = 0;
        long led = 0;
        for (TopicImage topic : image.topics().values()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                partitions += replicas.partition(topic.name(), index) == null ? 0 : 1;
                led += topic.partitions().get(index).leader() == replicas.brokerId() ? 1 : 0;
                offline += replicas.isOffline(topic.name(), index) ? 1 : 0;
            }
        }
        metrics.gauge("millrace_unknown_logs", "Logs that this broker keeps, and the cluster metadata does not know.")
                .sample(replicas.unknownLogs().count());
        metrics.gauge("millrace_topics", "Topics of the cluster.")
                .sample(image.topics().size());
        metrics.gauge("millrace_partitions", "Partitions with a replica on this broker.")
                .sample(partitions);
        metrics.gauge("millrace_partitions_led", "Partitions that this broker leads.")
                .sample(led);
        metrics.gauge(
                        "millrace_partitions_offline",
                        "Partitions with a replica in a failed log directory of this broker.")
                .sample(offline);
    }

    private static void addSizes(MetricFamilies metrics, List<Directory> directories) {
        Map<String, Long> bytes = new HashMap<>();
        for (Directory directory : directories) {
            directory.logs().forEach((partition, size) -> bytes.merge(partition.topic(), size.bytes(), Long::sum));
        }
        metrics.gauge("millrace_log_size_bytes", "Size of the logs of a topic on this broker.");
        TopTopics.add(metrics, bytes);
    }
}
