package io.millrace.protocol;

import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * The name under which the logs and committed offsets of a deleted topic are kept: {@code deleted~<topic id>}. No topic
 * can have such a name, so the topic's own name is free.
 */
public final class KeptTopicName {
    private static final String PREFIX = "deleted~";

    private KeptTopicName() {}

    public static String of(Uuid topicId) {
        return PREFIX + topicId;
    }

    public static TopicIdPartition of(Uuid topicId, int partition) {
        return new TopicIdPartition(topicId, partition, of(topicId));
    }

    public static boolean matches(String name) {
        return name.startsWith(PREFIX);
    }

    /** The id in a name that {@link #matches}. */
    public static Uuid topicId(String name) {
        return Uuid.fromString(name.substring(PREFIX.length()));
    }
}
