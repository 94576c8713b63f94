package io.millrace.insight.change;

import io.millrace.metadata.InternalTopics;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/** Describes the changes of topics that cannot be undone. For one command or request. */
public final class TopicHarm {
    private final ChangeFacts facts;
    private @Nullable TopicUse use;

    public TopicHarm(ChangeFacts facts) {
        this.facts = facts;
    }

    /** @param isForGood true if the topic is not kept for a restore */
    public String deletion(String topic, boolean isForGood) {
        return "This deletes topic " + topic + place() + (isForGood ? " for good." : ".") + use().warning(topic);
    }

    public String purge(String topic, long offsets) {
        return "This deletes " + offsetsOf(topic, offsets) + place() + " for good." + use().warning(topic);
    }

    /** Transaction markers and gaps from compaction have offsets too, so there can be fewer records. */
    public static String offsetsOf(String topic, long offsets) {
        return offsets + (offsets == 1 ? " offset" : " offsets") + " of topic " + topic;
    }

    /** False without the permission to read the configuration. */
    public boolean isOnlyCompacted(String topic) {
        return TopicConfig.CLEANUP_POLICY_COMPACT.equals(
                facts.config(new ConfigResource(ConfigResource.Type.TOPIC, topic))
                        .get(TopicConfig.CLEANUP_POLICY_CONFIG));
    }

    /** Explains why a topic that is only compacted cannot be purged. */
    public static String purgeRefusal(String topic) {
        if (InternalTopics.isOfBrokersOrWorkers(topic)) {
            return "Cannot purge topic " + topic + ", because it holds the state of the cluster.";
        }
        return "Cannot purge topic " + topic
                + ", because its cleanup.policy lacks 'delete'. A purge would also delete"
                + " the current values of keys. To allow that, run 'millrace config set cleanup.policy=compact,delete"
                + " retention.ms=-1 retention.bytes=-1 --topic " + topic + "'.";
    }

    /** Returns a line for {@link SettingChange#describe}. */
    public static String morePartitions(int before, int after) {
        return "partitions: " + before + " -> " + after
                + ". Keys get other partitions, and the number cannot be lowered again.";
    }

    /** The warning after a deleted topic was restored under another name. */
    public static String restoredAs(String name) {
        return "Share groups do not know the topic under its new name. One that reads " + name
                + " starts at its share.auto.offset.reset, and can get accepted jobs again."
                + " Choose its start with: millrace group reset GROUP --topic " + name;
    }

    private String place() {
        return facts.clusterName().map(name -> " in the cluster " + name).orElse("");
    }

    private TopicUse use() {
        if (use == null) {
            use = new TopicUse(facts);
        }
        return use;
    }
}
