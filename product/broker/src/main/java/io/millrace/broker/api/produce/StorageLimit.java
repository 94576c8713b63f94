package io.millrace.broker.api.produce;

import org.jspecify.annotations.Nullable;

/** Tells whether a topic may get more records. Safe for any thread, and cheap. */
@FunctionalInterface
public interface StorageLimit {
    StorageLimit NONE = _ -> null;

    /** Returns the reason why it may not, or null. To be called for each write to a topic that exists. */
    @Nullable
    String refusal(String topic);
}
