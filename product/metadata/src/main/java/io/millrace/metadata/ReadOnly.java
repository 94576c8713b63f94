package io.millrace.metadata;

import java.util.Optional;

/**
 * Says what clients cannot change, and why. Handlers, limits and the registry ask here, so that they need not know the standby. A partition
 * has its own answer for records, which changes only with its leader epoch.
 */
public final class ReadOnly {
    private ReadOnly() {}

    /** Whether another cluster decides the topics and schemas of this one. */
    public static boolean followsAnotherCluster(ClusterImage image) {
        return image.state().has(StateParts.STANDBY_LINK);
    }

    /** Returns the reason why only brokers can change the settings and partitions of a topic. */
    public static Optional<String> topic(ClusterImage image, String topic) {
        return StandbyMarks.of(image, topic).isReadOnly()
                ? Optional.of("The topic " + topic + " is a copy in this standby. Change it on the primary."
                        + upgradeAdvice(image))
                : Optional.empty();
    }

    /** A director of version 1.2 changes copies as a client, and shows the refusal in the status until its broker is upgraded. */
    private static String upgradeAdvice(ClusterImage image) {
        return image.brokers().values().stream()
                        .anyMatch(broker -> image.isLowestActiveBroker(broker.id())
                                && !broker.featureLevels().contains(FeatureLevel.TYPED_STATE))
                ? " The primary's changes arrive when this cluster's broker with the lowest id is upgraded."
                : "";
    }

    /** Returns the reason why the registry takes no new schemas. */
    public static Optional<String> schemas(ClusterImage image) {
        return followsAnotherCluster(image)
                ? Optional.of(
                        "This cluster is a standby, and its primary assigns the ids of schemas. Register the schema there.")
                : Optional.empty();
    }

    /** Returns the message for a producer whose partition is read-only. */
    public static String recordsMessage(String topic) {
        return "The topic " + topic + " is read-only, because this cluster is a standby. Write to its primary.";
    }
}
