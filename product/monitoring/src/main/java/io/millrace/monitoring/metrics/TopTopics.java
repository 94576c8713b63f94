package io.millrace.monitoring.metrics;

import java.util.Comparator;
import java.util.Map;

/**
 * Writes one sample a topic, for a bounded number of topics: those with the highest values. The others are added up under
 * the topic {@code (other)}, which is not a valid topic name.
 */
final class TopTopics {
    static final int TOPICS_MAX = 1_000;
    private static final String OTHER = "(other)";

    private TopTopics() {}

    static void add(MetricFamilies metrics, Map<String, Long> values) {
        if (values.size() <= TOPICS_MAX) {
            values.entrySet().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .forEach(topic -> metrics.sample("topic", topic.getKey(), topic.getValue()));
            return;
        }
        long total = values.values().stream().mapToLong(Long::longValue).sum();
        long written = values.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(TOPICS_MAX)
                .mapToLong(topic -> {
                    metrics.sample("topic", topic.getKey(), topic.getValue());
                    return topic.getValue();
                })
                .sum();
        metrics.sample("topic", OTHER, total - written);
    }
}
