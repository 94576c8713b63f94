package io.millrace.migration.cluster;

import io.millrace.metadata.config.TopicOrigin;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** Decides by ids whether a topic of the target is the copy of a topic of the source. Pure. */
public final class OriginRules {
    private OriginRules() {}

    /** The id of a topic, and those of the topics from which it was copied. Empty before Kafka 2.8. */
    private static List<String> ids(TopicDefinition topic) {
        return Stream.concat(
                        Stream.of(topic.id())
                                .filter(id -> !id.equals(Uuid.ZERO_UUID))
                                .map(Uuid::toString),
                        TopicOrigin.of(topic.own()).topicIds().stream())
                .toList();
    }

    /**
     * Returns the origin that the copy of a topic is to have.
     *
     * @param clusterId of the source; empty if it is not known
     * @param present the origin that the copy has
     */
    static TopicOrigin next(TopicDefinition source, String clusterId, TopicOrigin present) {
        return new TopicOrigin(
                Stream.concat(ids(source).stream(), present.topicIds().stream()).toList(),
                clusterId.isEmpty() ? present.clusterId() : clusterId);
    }

    /** Whether both topics go back to the same one. */
    public static boolean areRelated(TopicDefinition source, TopicOrigin target) {
        return !Collections.disjoint(ids(source), target.topicIds());
    }

    /** Says why a topic must not be copied into one of the target. If it is empty, their records decide. */
    static Optional<String> conflict(TopicDefinition source, Uuid targetId, TopicOrigin target) {
        boolean isUnknown = target.topicIds().isEmpty() || ids(source).isEmpty();
        return isUnknown || areRelated(source, target) || ids(source).contains(targetId.toString())
                ? Optional.empty()
                : Optional.of(recreated(source, target.topicIds().getFirst()));
    }

    static String recreated(TopicDefinition source, String copiedId) {
        return "Topic " + source.name() + " has the id " + source.id()
                + " in the source, but the target has a copy of the topic with the id "
                + copiedId
                + ". One of them was deleted and created again. The target may have the only copy of its records. Keep it with --exclude "
                + source.name() + ", or save it with 'millrace backup PATH' and delete it to copy the other.";
    }
}
