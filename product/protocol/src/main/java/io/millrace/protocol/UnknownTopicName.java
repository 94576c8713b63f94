package io.millrace.protocol;

import org.apache.kafka.common.TopicIdPartition;

/**
 * The name under which a broker keeps a log that the cluster metadata does not know: {@code unknown~<topic id>~<former name>}.
 * No topic can have such a name, so the former one is free.
 */
public final class UnknownTopicName {
    private static final String PREFIX = "unknown~";

    /** Leaves room for the rest of a directory's name. */
    private static final int FORMER_NAME_MAX = 200;

    private UnknownTopicName() {}

    /** @param formerName shortened if it is very long; empty to record none */
    public static TopicIdPartition of(TopicIdPartition log, String formerName) {
        String name = formerName.substring(0, Math.min(formerName.length(), FORMER_NAME_MAX));
        return new TopicIdPartition(log.topicId(), log.partition(), PREFIX + log.topicId() + '~' + name);
    }

    public static boolean matches(String name) {
        return name.startsWith(PREFIX);
    }

    /** The former name in a name that {@link #matches}. */
    public static String formerName(String name) {
        return name.substring(name.lastIndexOf('~') + 1);
    }
}
