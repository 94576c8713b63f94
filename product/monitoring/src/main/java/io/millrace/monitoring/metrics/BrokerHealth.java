package io.millrace.monitoring.metrics;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.SlowBrokers;
import io.millrace.metadata.TopicImage;
import io.millrace.replication.Replicas;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Tells whether this broker works, and whether it leads or follows all of its partitions as it should. A rolling restart
 * that waits for that before it stops the next broker takes no partition offline. Safe for any thread.
 *
 * @param failure completes when the broker cannot go on
 */
public record BrokerHealth(MetadataLog metadata, Replicas replicas, CompletableFuture<String> failure) {
    /** Partitions that are named; there may be thousands. */
    private static final int NAMED_MAX = 10;

    /** Returns the reasons for which the broker must be restarted; empty if it works. */
    public List<String> notLive() {
        return failure.isDone() && !failure.isCompletedExceptionally() ? List.of(failure.join()) : List.of();
    }

    /** Returns the reasons for which the broker is not ready; empty if it is. */
    public List<String> notReady() {
        List<String> reasons = new ArrayList<>(notLive());
        ClusterImage image = metadata.image();
        BrokerRegistration broker = image.brokers().get(replicas.brokerId());
        if (broker == null || !broker.active()) {
            reasons.add("Broker " + replicas.brokerId() + " is fenced or shutting down");
        }
        SlowBrokers.marks(image).stream()
                .filter(mark -> mark.brokerId() == replicas.brokerId())
                .forEach(mark -> reasons.add("Broker " + mark.brokerId() + " is demoted, because "
                        + mark.evidence().describe()));
        List<String> partitions = new ArrayList<>();
        for (TopicImage topic : image.topics().values()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                if (isNotInSync(topic, index)) {
                    partitions.add(topic.name() + "-" + index);
                }
            }
        }
        if (!partitions.isEmpty()) {
            reasons.add(partitions.size() + " partitions of this broker are not in sync or offline: "
                    + String.join(", ", partitions.subList(0, Math.min(NAMED_MAX, partitions.size())))
                    + (partitions.size() > NAMED_MAX ? ", ..." : ""));
        }
        return reasons;
    }

    private boolean isNotInSync(TopicImage topic, int index) {
        PartitionImage partition = topic.partitions().get(index);
        int self = replicas.brokerId();
        return partition.replicas().contains(self)
                && !partition.reassignment().adding().contains(self)
                && (!partition.hasLeader()
                        || !partition.inSync().contains(self)
                        || replicas.isOffline(topic.name(), index));
    }
}
