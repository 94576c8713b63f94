package io.millrace.metadata.codec;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.FeatureLevelRange;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/** Reads and writes broker registrations, in the formats of {@link CommandFormatV1} and {@link CommandFormatV2}. */
final class BrokerFields {
    private BrokerFields() {}

    static void write(MetadataWriter out, BrokerRegistration broker) {
        out.int32(broker.id())
                .uuid(broker.incarnation())
                .int64(broker.epoch())
                .list(broker.endpoints(), endpoint -> write(out, endpoint))
                .nullableString(broker.rack())
                .int32(broker.featureLevels().oldest())
                .int32(broker.featureLevels().latest())
                .list(broker.directories(), out::uuid)
                .int8(state(broker.state()));
    }

    private static int state(BrokerState state) {
        return switch (state) {
            case UNFENCED -> CommandFormatV2.STATE_UNFENCED;
            case FENCED -> CommandFormatV2.STATE_FENCED;
            case CONTROLLED_SHUTDOWN -> CommandFormatV2.STATE_CONTROLLED_SHUTDOWN;
        };
    }

    static BrokerState state(int number) {
        return switch (number) {
            case CommandFormatV2.STATE_UNFENCED -> BrokerState.UNFENCED;
            case CommandFormatV2.STATE_FENCED -> BrokerState.FENCED;
            case CommandFormatV2.STATE_CONTROLLED_SHUTDOWN -> BrokerState.CONTROLLED_SHUTDOWN;
            default -> throw MetadataFormatException.newer("Broker state " + number);
        };
    }

    static void writeState(MetadataWriter out, BrokerState state) {
        out.int8(state(state));
    }

    static BrokerRegistration read(MetadataReader in) {
        int id = in.int32();
        Uuid incarnation = in.uuid();
        long epoch = in.int64();
        List<Endpoint> endpoints = in.list(CommandFormatV1.MIN_ENDPOINT_BYTES, () -> endpoint(in));
        @Nullable String rack = in.nullableString();
        int oldest = in.int32();
        FeatureLevelRange featureLevels = new FeatureLevelRange(oldest, in.int32());
        List<Uuid> directories = in.list(CommandFormatV1.UUID_BYTES, in::uuid);
        return new BrokerRegistration(
                id, incarnation, epoch, endpoints, rack, featureLevels, directories, state(in.int8()));
    }

    /** Reads a registration by a version that supported only feature level 1 and no log directories. */
    static BrokerRegistration readV1(MetadataReader in) {
        int id = in.int32();
        Uuid incarnation = in.uuid();
        long epoch = in.int64();
        List<Endpoint> endpoints = in.list(CommandFormatV1.MIN_ENDPOINT_BYTES, () -> endpoint(in));
        @Nullable String rack = in.nullableString();
        BrokerState state = in.bool() ? BrokerState.FENCED : BrokerState.UNFENCED;
        return new BrokerRegistration(
                id, incarnation, epoch, endpoints, rack, CommandFormatV1.FEATURE_LEVELS, List.of(), state);
    }

    private static void write(MetadataWriter out, Endpoint endpoint) {
        out.string(endpoint.listener())
                .string(endpoint.host())
                .int32(endpoint.port())
                .int8(endpoint.protocol().id);
    }

    private static Endpoint endpoint(MetadataReader in) {
        String listener = in.string();
        String host = in.string();
        int port = in.int32();
        int protocolId = in.int8();
        @Nullable SecurityProtocol protocol = SecurityProtocol.forId((short) protocolId);
        if (protocol == null) {
            throw MetadataFormatException.newer("Security protocol " + protocolId);
        }
        return new Endpoint(listener, host, port, protocol);
    }
}
