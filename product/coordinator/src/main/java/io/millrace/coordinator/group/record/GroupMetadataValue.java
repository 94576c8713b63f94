package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.ImmutableBytes;
import io.millrace.coordinator.record.MalformedRecordException;
import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a classic group in one generation.
 *
 * <pre>
 *   version                    0  1  2  3  4
 *   int16   version            x  x  x  x  x
 *   string  protocol type      x  x  x  x  compact    empty: a group that only commits offsets
 *   int32   generation         x  x  x  x  x
 *   string? protocol           x  x  x  x  compact
 *   string? leader             x  x  x  x  compact
 *   int64   state timestamp          x  x  x          ms; -1: unknown
 *   array   members            x  x  x  x  compact
 *     string  member ID        x  x  x  x  compact
 *     string? group instance ID         x  compact
 *     string  client ID        x  x  x  x  compact
 *     string  client host      x  x  x  x  compact
 *     int32   rebalance timeout   x  x  x  x          ms; version 0 uses the session timeout
 *     int32   session timeout  x  x  x  x  x          ms
 *     bytes   subscription     x  x  x  x  compact
 *     bytes   assignment       x  x  x  x  compact
 *     tagged fields                        x
 *   tagged fields                          x
 * </pre>
 *
 * Kafka 4.4 writes version 3.
 */
public record GroupMetadataValue(
        String protocolType,
        int generation,
        @Nullable String protocol,
        @Nullable String leader,
        long stateTimestampMs,
        List<MemberMetadata> members) {
    public static final long NO_TIMESTAMP = -1;
    static final short HIGHEST_VERSION = 4;
    static final short VERSION = 3;

    public GroupMetadataValue {
        members = List.copyOf(members);
    }

    /** A member with its subscription and its assignment, both in the format of the assignment protocol. */
    public record MemberMetadata(
            String memberId,
            @Nullable String groupInstanceId,
            String clientId,
            String clientHost,
            int rebalanceTimeoutMs,
            int sessionTimeoutMs,
            ImmutableBytes subscription,
            ImmutableBytes assignment) {
        static final int NO_TIMEOUT = -1;

        private void write(RecordFieldWriter out, short version) {
            boolean compact = version >= 4;
            out.string(memberId, compact);
            if (version >= 3) {
                out.string(groupInstanceId, compact);
            }
            out.string(clientId, compact).string(clientHost, compact);
            if (version >= 1) {
                out.int32(rebalanceTimeoutMs);
            }
            out.int32(sessionTimeoutMs).bytes(subscription, compact).bytes(assignment, compact);
            if (compact) {
                out.unsignedVarint(0);
            }
        }

        private static MemberMetadata read(RecordFieldReader in, short version) {
            boolean compact = version >= 4;
            String memberId = in.string(compact);
            String groupInstanceId = version >= 3 ? in.nullableString(compact) : null;
            String clientId = in.string(compact);
            String clientHost = in.string(compact);
            int rebalanceTimeoutMs = version >= 1 ? in.int32() : NO_TIMEOUT;
            int sessionTimeoutMs = in.int32();
            ImmutableBytes subscription = in.bytes(compact);
            ImmutableBytes assignment = in.bytes(compact);
            if (compact) {
                in.skipTaggedFields();
            }
            return new MemberMetadata(
                    memberId,
                    groupInstanceId,
                    clientId,
                    clientHost,
                    rebalanceTimeoutMs == NO_TIMEOUT ? sessionTimeoutMs : rebalanceTimeoutMs,
                    sessionTimeoutMs,
                    subscription,
                    assignment);
        }
    }

    ByteBuffer write() {
        return write(VERSION);
    }

    ByteBuffer write(short version) {
        boolean compact = version >= 4;
        RecordFieldWriter out = new RecordFieldWriter().int16(version);
        out.string(protocolType, compact).int32(generation);
        out.string(protocol, compact).string(leader, compact);
        if (version >= 2) {
            out.int64(stateTimestampMs);
        }
        out.arraySize(members.size(), compact);
        members.forEach(member -> member.write(out, version));
        if (compact) {
            out.unsignedVarint(0);
        }
        return out.done();
    }

    /**
     * @throws MalformedRecordException if the version is not supported, the value is truncated or a length is invalid
     */
    static GroupMetadataValue read(ByteBuffer value) {
        RecordFieldReader in = new RecordFieldReader(value);
        short version = in.int16();
        if (version < 0 || version > HIGHEST_VERSION) {
            throw new MalformedRecordException("Cannot read a group metadata record of version " + version
                    + ": versions 0 to " + HIGHEST_VERSION + " are supported. Was it written by a newer version?");
        }
        boolean compact = version >= 4;
        String protocolType = in.string(compact);
        int generation = in.int32();
        String protocol = in.nullableString(compact);
        String leader = in.nullableString(compact);
        long stateTimestampMs = version >= 2 ? in.int64() : NO_TIMESTAMP;
        List<MemberMetadata> members = new ArrayList<>();
        for (int left = in.arraySize(compact); left > 0; left--) {
            members.add(MemberMetadata.read(in, version));
        }
        if (compact) {
            in.skipTaggedFields();
        }
        return new GroupMetadataValue(protocolType, generation, protocol, leader, stateTimestampMs, members);
    }
}
