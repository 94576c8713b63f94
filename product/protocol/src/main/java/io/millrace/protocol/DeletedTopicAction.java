package io.millrace.protocol;

/**
 * Millrace's extension of IncrementalAlterConfigs that acts on a deleted topic. The only resource of the request is the topic
 * {@code millrace:deleted:<topic id>}, and it sets one of the keys below. No topic can have such a name, and every Kafka
 * client can send it.
 */
public final class DeletedTopicAction {
    public static final String PREFIX = "millrace:deleted:";

    /** Restores the topic. The value is the name that it gets. */
    public static final String RESTORE = "restore.as";

    /** Frees the topic's files, whatever the value. */
    public static final String FREE = "free";

    private DeletedTopicAction() {}
}
