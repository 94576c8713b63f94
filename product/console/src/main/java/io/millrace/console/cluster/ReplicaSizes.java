package io.millrace.console.cluster;

import io.millrace.console.view.ConsoleView;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The bytes of each replica, by partition and broker id. */
record ReplicaSizes(Map<TopicPartition, Map<Integer, Long>> bytes) {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaSizes.class);
    private static final short VERSION = 4;

    /** Asks all running brokers. Brokers that do not answer are missing. */
    static ReplicaSizes read(ConsoleView view) {
        ReplicaSizes sizes = new ReplicaSizes(new HashMap<>());
        for (int broker : view.runningBrokers()) {
            try {
                view.send(
                                broker,
                                VERSION,
                                new DescribeLogDirsRequestData().setTopics(null),
                                new DescribeLogDirsResponseData())
                        .results()
                        .forEach(dir -> dir.topics().forEach(topic -> sizes.add(broker, topic)));
            } catch (IOException e) {
                LOG.debug("Broker {} does not describe its log directories", broker, e);
            }
        }
        return sizes;
    }

    private void add(int broker, DescribeLogDirsResponseData.DescribeLogDirsTopic topic) {
        for (var partition : topic.partitions()) {
            bytes.computeIfAbsent(new TopicPartition(topic.name(), partition.partitionIndex()), _ -> new HashMap<>())
                    .merge(broker, partition.partitionSize(), Math::max);
        }
    }

    @Nullable
    Long on(TopicPartition id, int broker) {
        return bytes.getOrDefault(id, Map.of()).get(broker);
    }

    long largest(TopicPartition id) {
        return bytes.getOrDefault(id, Map.of()).values().stream().reduce(0L, Math::max);
    }
}
