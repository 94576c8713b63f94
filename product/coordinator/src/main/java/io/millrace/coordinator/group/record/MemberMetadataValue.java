package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.ImmutableBytes;
import io.millrace.coordinator.record.MalformedRecordException;
import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a consumer group member, as its heartbeats describe it. Kafka's ConsumerGroupMemberMetadataValue.
 *
 * <pre>
 *   int16   version             0
 *   string? group instance ID   all strings are compact
 *   string? rack ID
 *   string  client ID
 *   string  client host
 *   array   topic names         compact
 *   string? regular expression
 *   int32   rebalance timeout   ms
 *   string? server assignor
 *   tagged 0, classic member    only if the member uses the classic protocol
 *     int8    1                 present
 *     int32   session timeout   ms
 *     array   protocols         compact: string name, bytes metadata, tagged fields
 *     tagged fields             none
 * </pre>
 *
 * @param topics subscribed topic names, sorted
 * @param regex regular expression of subscribed topic names; null or empty if there is none
 * @param assignor name of the preferred assignor; null for no preference
 * @param classic set if the member uses the classic protocol
 */
public record MemberMetadataValue(
        @Nullable String instanceId,
        @Nullable String rackId,
        String clientId,
        String clientHost,
        List<String> topics,
        @Nullable String regex,
        int rebalanceTimeoutMs,
        @Nullable String assignor,
        @Nullable ClassicMetadata classic) {
    /** The metadata of a member that has not sent any yet. */
    public static final MemberMetadataValue EMPTY =
            new MemberMetadataValue(null, null, "", "", List.of(), null, -1, null, null);

    private static final int CLASSIC_TAG = 0;
    private static final byte PRESENT = 1;

    /** What JoinGroup tells about a member in addition to the fields of the consumer protocol. */
    public record ClassicMetadata(int sessionTimeoutMs, List<ClassicProtocol> protocols) {
        public ClassicMetadata {
            protocols = List.copyOf(protocols);
        }
    }

    /**
     * An assignment protocol that a classic member supports, with the member's subscription in that protocol's format.
     */
    public record ClassicProtocol(String name, ImmutableBytes metadata) {}

    public MemberMetadataValue {
        topics = List.copyOf(topics);
    }

    void write(RecordFieldWriter out) {
        out.string(instanceId, true).string(rackId, true);
        out.string(clientId, true).string(clientHost, true).strings(topics);
        out.string(regex, true).int32(rebalanceTimeoutMs).string(assignor, true);
        if (classic == null) {
            out.unsignedVarint(0);
        } else {
            out.unsignedVarint(1).tagged(CLASSIC_TAG, classicFields(classic));
        }
    }

    private static RecordFieldWriter classicFields(ClassicMetadata classic) {
        RecordFieldWriter out = new RecordFieldWriter().int8(PRESENT).int32(classic.sessionTimeoutMs());
        out.arraySize(classic.protocols().size(), true);
        classic.protocols()
                .forEach(protocol -> out.string(protocol.name(), true)
                        .bytes(protocol.metadata(), true)
                        .unsignedVarint(0));
        return out.unsignedVarint(0);
    }

    /**
     * Reads the fields after the version.
     *
     * @throws MalformedRecordException if the value is truncated or a length is invalid
     */
    static MemberMetadataValue read(RecordFieldReader in) {
        String instanceId = in.nullableString(true);
        String rackId = in.nullableString(true);
        String clientId = in.string(true);
        String clientHost = in.string(true);
        List<String> topics = in.strings();
        String regex = in.nullableString(true);
        int rebalanceTimeoutMs = in.int32();
        String assignor = in.nullableString(true);
        AtomicReference<@Nullable ClassicMetadata> classic = new AtomicReference<>();
        in.taggedField(CLASSIC_TAG, () -> classic.set(readClassic(in)));
        return new MemberMetadataValue(
                instanceId, rackId, clientId, clientHost, topics, regex, rebalanceTimeoutMs, assignor, classic.get());
    }

    private static @Nullable ClassicMetadata readClassic(RecordFieldReader in) {
        if (in.int8() < 0) {
            return null;
        }
        int sessionTimeoutMs = in.int32();
        List<ClassicProtocol> protocols = in.structs(() -> new ClassicProtocol(in.string(true), in.bytes(true)));
        in.skipTaggedFields();
        return new ClassicMetadata(sessionTimeoutMs, protocols);
    }
}
