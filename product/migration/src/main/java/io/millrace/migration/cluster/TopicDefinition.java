package io.millrace.migration.cluster;

import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.protocol.TimeRetention;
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
 * @param inherited the defaults of the source's brokers for the other keys
 */
public record TopicDefinition(
        String name, Uuid id, int partitions, Map<String, String> own, Map<String, String> inherited) {
    TopicDefinition with(Map<String, String> values) {
        Map<String, String> changed = new TreeMap<>(own);
        changed.putAll(values);
        return new TopicDefinition(name, id, partitions, changed, inherited);
    }

    public boolean validatesSchemas() {
        return Stream.of(TopicConfigs.Validation.values())
                .flatMap(part -> Stream.of(part.idValidation(), part.payloadValidation()))
                .anyMatch(key -> Boolean.parseBoolean(value(key, "").strip()));
    }

    boolean takesDeadLetters() {
        return Boolean.parseBoolean(
                value("errors.deadletterqueue.group.enable", "").strip());
    }

    public boolean compacted() {
        return value(TopicConfig.CLEANUP_POLICY_CONFIG, "").contains(TopicConfig.CLEANUP_POLICY_COMPACT);
    }

    /** Whether retention.ms and retention.bytes apply. */
    public boolean deletes() {
        return value(TopicConfig.CLEANUP_POLICY_CONFIG, "").contains(TopicConfig.CLEANUP_POLICY_DELETE);
    }

    /** Returns a limit such as retention.ms, or -1 if the topic has none. */
    public long limit(String key) {
        return Long.parseLong(value(key, "-1").strip());
    }

    public TimeRetention retention() {
        return TimeRetention.of(key -> own.getOrDefault(key, inherited.get(key)));
    }

    /** Returns 0 if the source does not tell. */
    long tombstoneRetentionMs() {
        return Long.parseLong(value(TopicConfig.DELETE_RETENTION_MS_CONFIG, "0").strip());
    }

    private String value(String key, String otherwise) {
        return own.getOrDefault(key, inherited.getOrDefault(key, otherwise));
    }

    Stream<TopicPartition> topicPartitions() {
        return IntStream.range(0, partitions).mapToObj(index -> new TopicPartition(name, index));
    }
}
