package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a member of a streams group, as its heartbeats describe it. Kafka's StreamsGroupMemberMetadataValue.
 *
 * <pre>
 *   string  instance ID              compact, nullable
 *   string  rack ID                  compact, nullable
 *   string  client ID, client host   compact
 *   int32   rebalance timeout, ms
 *   int32   topology epoch
 *   string  process ID               compact
 *   struct  user endpoint            int8: -1 for null, or else 1, host and port (uint16)
 *   array   client tags              compact: key, value
 *   tagged fields                    none
 * </pre>
 *
 * @param processId the application instance that runs the member. Members of a process share its state directory
 * @param userEndpoint where the member answers interactive queries
 */
public record StreamsMemberMetadata(
        @Nullable String instanceId,
        @Nullable String rackId,
        String clientId,
        String clientHost,
        int rebalanceTimeoutMs,
        int topologyEpoch,
        String processId,
        @Nullable UserEndpoint userEndpoint,
        Map<String, String> clientTags) {
    public static final StreamsMemberMetadata EMPTY =
            new StreamsMemberMetadata(null, null, "", "", -1, 0, "", null, Map.of());

    private static final int NULL = -1;

    public StreamsMemberMetadata {
        clientTags = Collections.unmodifiableMap(new TreeMap<>(clientTags));
    }

    /** A host and port for interactive queries. */
    public record UserEndpoint(String host, int port) {}

    /** Whether a difference to the other metadata can change which tasks members should have. */
    public boolean affectsAssignment(StreamsMemberMetadata other) {
        return topologyEpoch != other.topologyEpoch
                || !processId.equals(other.processId)
                || !Objects.equals(rackId, other.rackId)
                || !clientTags.equals(other.clientTags);
    }

    void write(RecordFieldWriter out) {
        out.string(instanceId, true).string(rackId, true);
        out.string(clientId, true).string(clientHost, true);
        out.int32(rebalanceTimeoutMs).int32(topologyEpoch).string(processId, true);
        if (userEndpoint == null) {
            out.int8(NULL);
        } else {
            out.int8(1).string(userEndpoint.host(), true);
            out.int16(userEndpoint.port()).unsignedVarint(0);
        }
        StreamsTopology.writePairs(out, clientTags);
        out.unsignedVarint(0);
    }

    static StreamsMemberMetadata read(RecordFieldReader in) {
        String instanceId = in.nullableString(true);
        String rackId = in.nullableString(true);
        String clientId = in.string(true);
        String clientHost = in.string(true);
        int rebalanceTimeoutMs = in.int32();
        int topologyEpoch = in.int32();
        String processId = in.string(true);
        UserEndpoint userEndpoint = null;
        if (in.int8() != NULL) {
            userEndpoint = new UserEndpoint(in.string(true), Short.toUnsignedInt(in.int16()));
            in.skipTaggedFields();
        }
        Map<String, String> clientTags = StreamsTopology.readPairs(in);
        in.skipTaggedFields();
        return new StreamsMemberMetadata(
                instanceId,
                rackId,
                clientId,
                clientHost,
                rebalanceTimeoutMs,
                topologyEpoch,
                processId,
                userEndpoint,
                clientTags);
    }
}
