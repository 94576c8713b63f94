package io.millrace.api.find;

import io.millrace.metadata.InternalTopics;
import io.millrace.system.Wildcards;
import java.util.regex.Pattern;

/** The name of a topic, in which {@code *} stands for any text. No topic has that character in its name. */
public record TopicPattern(String text) {
    private static final Pattern VALID = Pattern.compile("[\\w.*-]{1,249}");

    public static final TopicPattern ALL = new TopicPattern("*");

    /** @throws IllegalArgumentException with a message for the user */
    public TopicPattern {
        if (!isValid(text)) {
            throw new IllegalArgumentException("'" + text + "' is neither the name of a topic nor a pattern."
                    + " In a pattern such as shop.*, the * stands for any text");
        }
    }

    public static boolean isValid(String text) {
        return VALID.matcher(text).matches();
    }

    public boolean hasWildcard() {
        return text.contains("*");
    }

    /** A wildcard never matches the topics of the brokers or of Kafka Connect. */
    public boolean matches(String topic) {
        return Wildcards.matcher(text).test(topic) && !(hasWildcard() && InternalTopics.isOfBrokersOrWorkers(topic));
    }

    /** The error for a pattern without topics. */
    public String noMatch() {
        return "No topic matches '" + text + "'. The * stands for any text, and a dot for itself."
                + " List the topics with 'millrace topic list'.";
    }
}
