package io.millrace.metadata.config;

import io.millrace.metadata.config.keys.TopicConfigs;
import java.util.List;
import java.util.Map;

/**
 * Names the topic from which a topic was migrated or restored. The topic key {@link TopicConfigs#COPIED_FROM} stores it as
 * {@code TOPIC_ID,TOPIC_ID@CLUSTER_ID}.
 *
 * @param topicIds the id of the source topic, and then those of the topics from which that was copied
 * @param clusterId of the source; empty if it is not known, as with a backup
 */
public record TopicOrigin(List<String> topicIds, String clusterId) {
    public static final TopicOrigin NONE = new TopicOrigin(List.of(), "");

    private static final int TOPIC_IDS_MAX = 32;

    public TopicOrigin {
        topicIds = topicIds.stream()
                .filter(id -> !id.isEmpty())
                .distinct()
                .limit(TOPIC_IDS_MAX)
                .toList();
    }

    /** @param config the topic's own values */
    public static TopicOrigin of(Map<String, String> config) {
        return parse(config.getOrDefault(TopicConfigs.COPIED_FROM, ""));
    }

    public static TopicOrigin parse(String text) {
        String[] parts = text.split("@", 2);
        return new TopicOrigin(List.of(parts[0].split(",", -1)), parts.length == 2 ? parts[1] : "");
    }

    public String text() {
        return String.join(",", topicIds) + '@' + clusterId;
    }
}
