package io.millrace.coordinator.group.record;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a share group member, as its heartbeats describe it.
 *
 * @param topics subscribed topic names, sorted
 */
public record ShareMemberMetadata(@Nullable String rackId, String clientId, String clientHost, List<String> topics) {
    /** The metadata of a member that has not sent any yet. */
    public static final ShareMemberMetadata EMPTY = new ShareMemberMetadata(null, "", "", List.of());

    public ShareMemberMetadata {
        topics = List.copyOf(topics);
    }
}
