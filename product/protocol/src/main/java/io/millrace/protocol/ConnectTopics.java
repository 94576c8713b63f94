package io.millrace.protocol;

import org.apache.kafka.common.TopicPartition;

/** Names the topics of Kafka Connect. */
public final class ConnectTopics {
    /** Only an ACL that starts with this text gives access to these topics: they have passwords, and a writer can make workers run code. */
    public static final String PREFIX = "__millrace_connect_";

    /** Compacted, with one partition. The key is the group of workers, and the value its {@link ConnectorReport}. */
    public static final TopicPartition REPORTS = new TopicPartition(PREFIX + "reports", 0);

    /** Has one partition with {@link WorkerCall}s, their replies, and the notices of workers. */
    public static final TopicPartition CALLS = new TopicPartition(PREFIX + "calls", 0);

    private ConnectTopics() {}

    /** Whether a topic has the configurations of a group of workers. */
    public static boolean hasConfigs(String topic) {
        return topic.startsWith(PREFIX + "configs");
    }

    /** Whether a topic has the offsets of the source connectors of a group of workers. */
    public static boolean hasOffsets(String topic) {
        return topic.startsWith(PREFIX + "offsets");
    }

    /** Whether a topic has the states and errors of the connectors of a group of workers. */
    public static boolean hasStatuses(String topic) {
        return topic.startsWith(PREFIX + "status");
    }

    /** Whether a group of workers keeps its configurations, offsets or statuses in a topic. */
    public static boolean isStorage(String topic) {
        return hasConfigs(topic) || hasOffsets(topic) || hasStatuses(topic);
    }

    /** The topic with the configurations of the group of workers that has this topic of offsets. */
    public static String configsOf(String offsetsTopic) {
        return PREFIX + "configs" + offsetsTopic.substring((PREFIX + "offsets").length());
    }

    /** Whether the records of a topic describe running workers, so that they mean nothing in another cluster or at a later time. */
    public static boolean isTransient(String topic) {
        return topic.equals(REPORTS.topic()) || topic.equals(CALLS.topic());
    }
}
