package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.RefusedCommandException;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/** Checks the names of new topics. */
final class TopicNames {
    /** For names with more separators, comparing all topics is cheaper than looking up all variants of the name. */
    private static final int MAX_SEPARATORS_FOR_LOOKUP = 6;

    private TopicNames() {}

    static void requireValid(String name) {
        try {
            Topic.validate(name);
        } catch (InvalidTopicException e) {
            throw new RefusedCommandException(Errors.INVALID_TOPIC_EXCEPTION, String.valueOf(e.getMessage()));
        }
    }

    /** As in Kafka, names must not differ only by '.' and '_', because metrics could not tell them apart. */
    static void requireNoCollision(ClusterImage image, String name) {
        String other = findCollision(image.topics(), name);
        if (!other.isEmpty()) {
            throw new RefusedCommandException(
                    Errors.INVALID_TOPIC_EXCEPTION, "Topic '" + name + "' collides with existing topic: " + other);
        }
    }

    private static String findCollision(Map<String, ?> topics, String name) {
        if (!Topic.hasCollisionChars(name)) {
            return "";
        }
        long separators = name.chars().filter(TopicNames::isSeparator).count();
        if (separators <= MAX_SEPARATORS_FOR_LOOKUP) {
            return findVariant(topics, name.toCharArray(), 0);
        }
        return topics.keySet().stream()
                .filter(other -> other.length() == name.length() && Topic.hasCollision(name, other))
                .sorted()
                .findFirst()
                .orElse("");
    }

    /** Finds an existing topic whose name differs only in separators from the given index on. Returns an empty string if there is none. */
    private static String findVariant(Map<String, ?> topics, char[] name, int from) {
        int index = from;
        while (index < name.length && !isSeparator(name[index])) {
            index++;
        }
        if (index == name.length) {
            String variant = new String(name);
            return topics.containsKey(variant) ? variant : "";
        }
        name[index] = '.';
        String withDot = findVariant(topics, name, index + 1);
        if (!withDot.isEmpty()) {
            return withDot;
        }
        name[index] = '_';
        return findVariant(topics, name, index + 1);
    }

    private static boolean isSeparator(int character) {
        return character == '.' || character == '_';
    }
}
