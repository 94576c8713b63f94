package io.millrace.network.peer;

import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Requests to another broker that share a {@link BrokerConnectionPool}. No request waits for one of another kind. So a handler may wait for
 * requests of other kinds without a deadlock, but never for one of its own kind.
 */
record RequestKind(Sender sender, ApiKeys key) {
    /** As many as a broker handles of one connection at a time. */
    private static final int PIPELINED_MAX = 256;

    private static final int PIPELINED_CONNECTIONS_MAX = 4;

    enum Sender {
        /** Each fetcher needs two connections, because a fetch can overtake the one before it. */
        FOLLOWER(128),
        REPAIR(4),
        BROKER(8),
        /** Operations without a user, such as reports. The steps of a restore point must not wait for them. */
        OPERATION(8),
        /** The schema registry, without a user. Produce requests wait for its look-ups. */
        REGISTRY(16),
        /** The console, the schema registry or an operation, in the name of a user. */
        USER(32);

        private final int connectionsMax;

        Sender(int connectionsMax) {
            this.connectionsMax = connectionsMax;
        }
    }

    int connectionsMax() {
        return isPipelined() ? PIPELINED_CONNECTIONS_MAX : sender.connectionsMax;
    }

    /** Number of requests in flight on one connection. Responses come in order, so a slow one delays those behind it. */
    int inFlightMax() {
        return isPipelined() ? PIPELINED_MAX : 1;
    }

    /** Whether the sender repeats a failed request at the next leader or coordinator. */
    boolean followsLeader() {
        return switch (key) {
            case WRITE_TXN_MARKERS, ADD_PARTITIONS_TO_TXN, SHARE_GROUP_HEARTBEAT -> true;
            default -> isForShareCoordinator();
        };
    }

    /** A share coordinator gets a request for each partition, and commits those together that are in progress at the same time. */
    private boolean isPipelined() {
        return isForShareCoordinator();
    }

    private boolean isForShareCoordinator() {
        return switch (key) {
            case INITIALIZE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE_SUMMARY,
                    WRITE_SHARE_GROUP_STATE,
                    DELETE_SHARE_GROUP_STATE -> true;
            default -> false;
        };
    }
}
