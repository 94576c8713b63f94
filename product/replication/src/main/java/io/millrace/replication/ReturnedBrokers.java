package io.millrace.replication;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Remembers the brokers that clients may lack in their metadata, because those have only just started or returned. KafkaJS stops reading
 * until its next refresh if a leader sends it to such a broker. {@link #changed} runs on the metadata log's thread, the query on any thread.
 */
final class ReturnedBrokers {
    /** The default age at which clients refresh their metadata, and a margin for a broker that answers from an older image. */
    static final Duration UNKNOWN_FOR = Duration.ofSeconds(310);

    private final int brokerId;
    private final Map<Integer, Return> returns = new ConcurrentHashMap<>();

    /** @param before the last image without the broker */
    private record Return(ClusterImage before, long timeNanos) {
        boolean isOver(long nowNanos) {
            return nowNanos - timeNanos >= UNKNOWN_FOR.toNanos();
        }
    }

    /** @param brokerId this broker */
    ReturnedBrokers(int brokerId) {
        this.brokerId = brokerId;
    }

    void changed(ClusterImage before, ClusterImage after, long nowNanos) {
        returns.values().removeIf(each -> each.isOver(nowNanos));
        for (int id : after.brokers().keySet()) {
            if (isListed(after, id) && !isListed(before, id)) {
                returns.put(id, new Return(before, nowNanos));
            }
        }
    }

    private static boolean isListed(ClusterImage image, int id) {
        BrokerRegistration broker = image.brokers().get(id);
        return broker != null && !broker.fenced();
    }

    /** If this broker has become the partition's leader after the return, its consumers have read the metadata since then. */
    boolean isKnownToConsumers(int follower, TopicIdPartition led, long nowNanos) {
        Return last = returns.get(follower);
        return last == null
                || last.isOver(nowNanos)
                || last.before().topic(led.topicId()).stream()
                        .filter(topic -> led.partition() < topic.partitions().size())
                        .noneMatch(
                                topic -> topic.partitions().get(led.partition()).leader() == brokerId);
    }
}
