package io.millrace.monitoring.metrics;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogStore.Directory;
import io.millrace.storage.PartitionLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reports single partitions, up to a limit for the cluster. All brokers choose the same whole topics from the metadata, so a sum over a topic
 * lacks no partition. The leader reports the offsets, and the controller the replicas, so no value is counted twice.
 */
record PartitionMetrics(MetadataLog metadata, Replicas replicas, int partitionsMax) {
    private static final int ANY_EPOCH = -1;

    private record Offsets(TopicPartition partition, long start, long end) {}

    void addOfBroker(MetricFamilies metrics, List<Directory> directories) {
        Map<TopicPartition, PartitionImage> chosen = chosen(metadata.image());
        List<Offsets> led = offsets(chosen);
        metrics.gauge(
                "millrace_partition_start_offset",
                "First offset of a partition that this broker leads, also in tiered storage.");
        led.forEach(each -> metrics.sample(each.start(), labels(each.partition())));
        metrics.gauge("millrace_partition_end_offset", "High watermark of a partition that this broker leads.");
        led.forEach(each -> metrics.sample(each.end(), labels(each.partition())));
        metrics.gauge("millrace_partition_size_bytes", "Size of the log of a partition on this broker.");
        for (Directory directory : directories) {
            directory.logs().forEach((id, size) -> {
                if (chosen.containsKey(id.topicPartition())) {
                    metrics.sample(size.bytes(), labels(id.topicPartition()));
                }
            });
        }
    }

    /** Has the offsets that a consumer would be told now. */
    private List<Offsets> offsets(Map<TopicPartition, PartitionImage> chosen) {
        List<Offsets> offsets = new ArrayList<>();
        List<Partition> closed = new ArrayList<>();
        for (TopicPartition id : chosen.keySet()) {
            Partition partition = replicas.partition(id.topic(), id.partition());
            if (partition == null || partition.check(ANY_EPOCH) != Errors.NONE) {
                continue;
            }
            PartitionLog log = partition.logIfOpen();
            if (log == null) {
                closed.add(partition);
            } else if (!partition.isBehindEarlierLeader()) {
                offsets.add(new Offsets(
                        id, log.logStartOffset(), partition.highWatermark().offset()));
            }
        }
        openForNextScrape(closed);
        return offsets;
    }

    /** Opens one log after the other, because thousands at once would delay this scrape beyond its timeout. The store reports failures. */
    private static void openForNextScrape(List<Partition> closed) {
        CompletableFuture<?> previous = CompletableFuture.completedFuture(null);
        for (Partition partition : closed) {
            previous = previous.thenComposeAsync(_ -> partition.log()).exceptionally(_ -> null);
        }
    }

    void addOfController(MetricFamilies metrics) {
        ClusterImage image = metadata.image();
        Map<TopicPartition, PartitionImage> chosen = chosen(image);
        List<PartitionImage> all = image.topics().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
        metrics.gauge("millrace_cluster_partitions", "Partitions of the cluster.")
                .sample(all.size());
        metrics.gauge(
                        "millrace_partitions_without_preferred_leader",
                        "Partitions of the cluster that their first replica does not lead.")
                .sample(all.stream().filter(each -> !hasPreferredLeader(each)).count());
        metrics.gauge(
                        "millrace_partitions_without_metrics",
                        "Partitions of the cluster that have no series because of metrics.partitions.max.")
                .sample(all.size() - chosen.size());
        metrics.gauge("millrace_partition_leader", "Broker id of the leader of a partition; -1 without one.");
        addEach(metrics, chosen, PartitionImage::leader);
        metrics.gauge("millrace_partition_leader_is_preferred", "1 if the first replica of a partition leads it.");
        addEach(metrics, chosen, each -> hasPreferredLeader(each) ? 1 : 0);
        metrics.gauge("millrace_partition_replicas", "Replicas of a partition, including those that a move is adding.");
        addEach(metrics, chosen, each -> each.replicas().size());
        metrics.gauge("millrace_partition_in_sync_replicas", "In-sync replicas of a partition.");
        addEach(metrics, chosen, each -> each.inSync().size());
    }

    private static boolean hasPreferredLeader(PartitionImage partition) {
        return partition.replicas().indexOf(partition.leader()) == 0;
    }

    private static void addEach(
            MetricFamilies metrics,
            Map<TopicPartition, PartitionImage> partitions,
            ToIntFunction<PartitionImage> value) {
        partitions.forEach((id, partition) -> metrics.sample(value.applyAsInt(partition), labels(id)));
    }

    private static String[] labels(TopicPartition id) {
        return new String[] {"topic", id.topic(), "partition", Integer.toString(id.partition())};
    }

    /** Takes the topics in the order of their names, and skips those that no longer fit. */
    private Map<TopicPartition, PartitionImage> chosen(ClusterImage image) {
        Map<TopicPartition, PartitionImage> chosen = new LinkedHashMap<>();
        image.topics().values().stream()
                .sorted(Comparator.comparing(TopicImage::name))
                .forEachOrdered(topic -> {
                    if (chosen.size() + topic.partitions().size() <= partitionsMax) {
                        for (int index = 0; index < topic.partitions().size(); index++) {
                            chosen.put(
                                    new TopicPartition(topic.name(), index),
                                    topic.partitions().get(index));
                        }
                    }
                });
        return chosen;
    }
}
