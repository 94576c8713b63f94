package io.millrace.api.find;

import io.millrace.metadata.InternalTopics;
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
        if (!hasWildcard()) {
            return text.equals(topic);
        }
        String[] parts = text.split("\\*", -1);
        int at = topic.startsWith(parts[0]) ? parts[0].length() : -1;
        for (int i = 1; i < parts.length - 1 && at >= 0; i++) {
            int found = topic.indexOf(parts[i], at);
            at = found < 0 ? -1 : found + parts[i].length();
        }
        return at >= 0
                && topic.substring(at).endsWith(parts[parts.length - 1])
                && !InternalTopics.isOfBrokersOrWorkers(topic);
    }

    /** The error for a pattern without topics. */
    public String noMatch() {
        return "No topic matches '" + text + "'. The * stands for any text, and a dot for itself."
                + " List the topics with 'millrace topic list'.";
    }
}
