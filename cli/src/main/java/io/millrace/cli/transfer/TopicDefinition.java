package io.millrace.cli.transfer;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;

/**
 * A topic of the source.
 *
 * @param own the configuration that is set for the topic
 * @param inherited defaults of the source's brokers that decide which records the topic accepts and keeps
 */
public record TopicDefinition(
        String name, Uuid id, int partitions, Map<String, String> own, Map<String, String> inherited) {
    TopicDefinition with(Map<String, String> values) {
        Map<String, String> changed = new TreeMap<>(own);
        changed.putAll(values);
        return new TopicDefinition(name, id, partitions, changed, inherited);
    }

    boolean compacted() {
        String key = TopicConfig.CLEANUP_POLICY_CONFIG;
        return own.getOrDefault(key, inherited.getOrDefault(key, "")).contains(TopicConfig.CLEANUP_POLICY_COMPACT);
    }

    Stream<TopicPartition> topicPartitions() {
        return IntStream.range(0, partitions).mapToObj(index -> new TopicPartition(name, index));
    }
}
