package io.millrace.broker.verdict;

import io.millrace.broker.share.ShareGroupSettings;
import io.millrace.broker.verdict.Diagnosis.Level;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/**
 * A topic whose retention can delete records while they wait for the delay or the back-off of a share group.
 *
 * @param waitMs from the timestamp of a record to its last attempt, if each attempt fails at once
 */
public record QueueRetention(String group, long waitMs, String topic, long retentionMs) {
    private static final int FINDINGS_MAX = 10;

    /** Empty if the topic keeps records long enough. */
    public static Optional<QueueRetention> of(
            String group, long waitMs, String topic, Map<String, String> topicConfig) {
        long retentionMs = Long.parseLong(topicConfig.getOrDefault(TopicConfig.RETENTION_MS_CONFIG, "-1"));
        boolean deletes = topicConfig
                .getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "")
                .contains(TopicConfig.CLEANUP_POLICY_DELETE);
        return deletes && retentionMs >= 0 && retentionMs <= waitMs
                ? Optional.of(new QueueRetention(group, waitMs, topic, retentionMs))
                : Optional.empty();
    }

    public String finding() {
        return "A job of group " + group + " can wait " + waitMs + " ms, but topic " + topic + " deletes it after "
                + retentionMs + " ms, without a dead letter.";
    }

    public String action() {
        return "Keep it longer: millrace config set --topic " + topic + " retention.ms=" + (waitMs + retentionMs);
    }

    /** Runs as a {@link Diagnosis.Check} of share groups and the topics that they read. */
    static String check(Diagnosis diagnosis, ClusterFacts facts, Map<String, Set<String>> topicsByGroup) {
        Map<String, Long> waitsMs = new TreeMap<>();
        configs(diagnosis, facts, ConfigResource.Type.GROUP, topicsByGroup.keySet())
                .forEach((group, config) -> waitsMs.put(group, ShareGroupSettings.totalWaitMs(config)));
        waitsMs.values().removeIf(waitMs -> waitMs == 0);
        Set<String> names = new TreeSet<>();
        waitsMs.keySet().forEach(group -> names.addAll(topicsByGroup.getOrDefault(group, Set.of())));
        var topics = configs(diagnosis, facts, ConfigResource.Type.TOPIC, names);
        var found = waitsMs.entrySet().stream()
                .flatMap(wait -> topicsByGroup.getOrDefault(wait.getKey(), Set.of()).stream()
                        .flatMap(topic ->
                                of(wait.getKey(), wait.getValue(), topic, topics.getOrDefault(topic, Map.of()))
                                        .stream()))
                .toList();
        found.stream().limit(FINDINGS_MAX).forEach(each -> diagnosis.warning(each.finding(), each.action()));
        diagnosis.addForAny(
                Level.WARNING,
                "Further groups whose jobs can be deleted while they wait",
                found.stream().skip(FINDINGS_MAX).map(QueueRetention::group).distinct(),
                "");
        return names.isEmpty() ? "" : "Delays and back-offs end within the retention.ms of their topics.";
    }

    private static Map<String, Map<String, String>> configs(
            Diagnosis diagnosis, ClusterFacts facts, ConfigResource.Type type, Set<String> names) {
        Map<String, Map<String, String>> configs = names.isEmpty() ? Map.of() : facts.configs(type, names);
        diagnosis.addForAny(
                Level.SKIPPED,
                (type == ConfigResource.Type.GROUP ? "Share groups" : "Topics") + " whose configuration cannot be read",
                names.stream().filter(name -> !configs.containsKey(name)),
                "It needs the operation DESCRIBE_CONFIGS.");
        return configs;
    }
}
