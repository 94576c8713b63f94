package io.millrace.broker.api.fetch;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.RackSettings;
import io.millrace.replication.partition.FetchIsolation;
import io.millrace.replication.partition.RackCause;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.jspecify.annotations.Nullable;

/** The sender of a fetch request: a consumer, or a follower on another broker. */
sealed interface Fetcher {
    short FIRST_VERSION_WITH_REPLICA_STATE = 15;
    /** From this version on consumers send their rack and can read from followers (KIP-392). */
    short FIRST_VERSION_WITH_RACK = 11;

    /** Limits how far the fetcher may read. */
    FetchIsolation isolation();

    /** Null if the records of a response stay in the rack of this broker, or it has none. */
    default @Nullable RackCause crossing(ClusterImage image, int ownId) {
        String ownRack = RackSettings.rackOf(image, ownId).orElse(null);
        return ownRack == null
                ? null
                : switch (this) {
                    case Follower follower ->
                        RackSettings.areInDifferentRacks(image, ownId, follower.brokerId())
                                ? RackCause.REPLICATION
                                : null;
                    case Consumer consumer when consumer.rack().isEmpty() -> RackCause.UNKNOWN_FETCH;
                    case Consumer consumer -> consumer.rack().equals(ownRack) ? null : RackCause.FETCH;
                };
    }

    /**
     * @param rack empty if unknown
     * @param findsBrokers whether it can be sent to a broker that its metadata lacks. KafkaJS cannot, and uses the first version with a rack
     */
    record Consumer(IsolationLevel level, boolean canReadFromFollowers, String rack, boolean findsBrokers)
            implements Fetcher {
        @Override
        public FetchIsolation isolation() {
            return FetchIsolation.of(level);
        }
    }

    /** @param brokerEpoch of the broker that fetches; -1 if the request version has none */
    record Follower(int brokerId, long brokerEpoch) implements Fetcher {
        @Override
        public FetchIsolation isolation() {
            return FetchIsolation.LOG_END;
        }
    }

    static boolean isFollower(FetchRequestData request, short version) {
        return brokerId(request, version) >= 0;
    }

    private static int brokerId(FetchRequestData request, short version) {
        return version >= FIRST_VERSION_WITH_REPLICA_STATE
                ? request.replicaState().replicaId()
                : request.replicaId();
    }

    static Fetcher of(FetchRequestData request, short version) {
        int brokerId = brokerId(request, version);
        if (brokerId >= 0) {
            return new Follower(
                    brokerId,
                    version >= FIRST_VERSION_WITH_REPLICA_STATE
                            ? request.replicaState().replicaEpoch()
                            : -1);
        }
        return new Consumer(
                IsolationLevel.forId(request.isolationLevel()),
                version >= FIRST_VERSION_WITH_RACK,
                request.rackId(),
                version > FIRST_VERSION_WITH_RACK);
    }
}
