package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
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

    void write(RecordFieldWriter out) {
        out.string(rackId, true).string(clientId, true).string(clientHost, true);
        out.strings(topics).unsignedVarint(0);
    }

    static ShareMemberMetadata read(RecordFieldReader in) {
        return new ShareMemberMetadata(in.nullableString(true), in.string(true), in.string(true), in.strings());
    }
}
