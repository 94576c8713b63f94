package io.millrace.metadata;

import io.millrace.protocol.ConnectTopics;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/**
 * Recognises the topics that hold the state of coordinators: those of Kafka, and that of the schema registry. The registry's topic has a
 * mark in its id. A topic that a user has created under the same name lacks it, and stays an ordinary topic.
 */
public final class InternalTopics {
    public static final String SCHEMAS = "__millrace_schemas";

    /** Begins the name of a topic that a copy only validates, to learn the defaults of its target. No such topic is created. */
    public static final String PROBE_PREFIX = "defaults-";

    /** The first half of the id. No random id has it, because it is not of version 4. */
    private static final long SCHEMAS_MARK = 0x7363_6865_6d61_7301L;

    private InternalTopics() {}

    /** Creates an id for the registry's topic. */
    public static Uuid schemasId(long random) {
        return new Uuid(SCHEMAS_MARK, random);
    }

    public static boolean isSchemas(Uuid topicId) {
        return topicId.getMostSignificantBits() == SCHEMAS_MARK;
    }

    /** The registry's topic; empty before the first schema is registered. */
    public static Optional<TopicImage> schemas(ClusterImage image) {
        return image.topic(SCHEMAS).filter(topic -> isSchemas(topic.id()));
    }

    public static boolean contains(TopicImage topic) {
        return contains(topic.name(), topic.id());
    }

    public static boolean contains(String name, Uuid id) {
        return Topic.isInternal(name) || isSchemas(id);
    }

    /** Also true for a topic that does not exist, if its name is reserved. */
    public static boolean contains(ClusterImage image, String name) {
        return image.topic(name).map(InternalTopics::contains).orElseGet(() -> isReserved(name));
    }

    /** Whether a new topic of this name would be an internal one. */
    public static boolean isReserved(String name) {
        return Topic.isInternal(name) || name.equals(SCHEMAS);
    }

    /** Whether the name is reserved, or one of Kafka Connect. */
    public static boolean isOfBrokersOrWorkers(String name) {
        return isReserved(name) || name.startsWith(ConnectTopics.PREFIX);
    }
}
