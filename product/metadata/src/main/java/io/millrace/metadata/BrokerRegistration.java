package io.millrace.metadata;

import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * A registered broker: what it reported at its last start, and its current state.
 *
 * @param incarnation random id of the current run
 * @param epoch version of the cluster image with the registration, so a later run has a higher one
 * @param featureLevels feature levels that the broker supports
 * @param directories ids of its online log directories (KIP-858); empty if it does not report them
 */
public record BrokerRegistration(
        int id,
        Uuid incarnation,
        long epoch,
        List<Endpoint> endpoints,
        @Nullable String rack,
        FeatureLevelRange featureLevels,
        List<Uuid> directories,
        BrokerState state) {
    public BrokerRegistration {
        endpoints = List.copyOf(endpoints);
        directories = List.copyOf(directories);
    }

    /** A broker with this version of Millrace that does not report its log directories. */
    public BrokerRegistration(
            int id, Uuid incarnation, long epoch, List<Endpoint> endpoints, @Nullable String rack, boolean fenced) {
        this(
                id,
                incarnation,
                epoch,
                endpoints,
                rack,
                FeatureLevelRange.KNOWN,
                List.of(),
                fenced ? BrokerState.FENCED : BrokerState.UNFENCED);
    }

    public boolean fenced() {
        return state == BrokerState.FENCED;
    }

    /** Whether the broker can become leader and join in-sync replicas: it is neither fenced nor in controlled shutdown. */
    public boolean active() {
        return state == BrokerState.UNFENCED;
    }

    /** Whether a replica in this directory is available. If its directory is not known, it is taken to be. */
    public boolean hasOnlineDir(Uuid directory) {
        return directory.equals(PartitionImage.UNASSIGNED)
                || directory.equals(PartitionImage.LOST)
                || directories.isEmpty()
                || directories.contains(directory);
    }

    /** Whether its connections to and from other brokers all have TLS. The first listener decides that. */
    public boolean requiresTls() {
        return !endpoints.isEmpty() && Endpoint.isTls(endpoints.getFirst().protocol());
    }

    public BrokerRegistration withEpoch(long newEpoch) {
        return new BrokerRegistration(id, incarnation, newEpoch, endpoints, rack, featureLevels, directories, state);
    }

    public BrokerRegistration withState(BrokerState newState) {
        return new BrokerRegistration(id, incarnation, epoch, endpoints, rack, featureLevels, directories, newState);
    }

    public BrokerRegistration withDirectories(List<Uuid> newDirectories) {
        return new BrokerRegistration(id, incarnation, epoch, endpoints, rack, featureLevels, newDirectories, state);
    }

    /** An advertised address. */
    public record Endpoint(String listener, String host, int port, SecurityProtocol protocol) {
        public static boolean isTls(SecurityProtocol protocol) {
            return protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
        }

        /** Returns HOST:PORT. */
        public String address() {
            return Utils.formatAddress(host, port);
        }
    }
}
