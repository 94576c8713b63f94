package io.millrace.network;

import io.millrace.broker.quota.QuotaWindows;

/**
 * Settings of the client port.
 *
 * @param eventLoops number of event loop threads
 * @param requestBytesMax {@code socket.request.max.bytes}: a larger request closes its connection
 * @param queuedRequestBytesMax {@code queued.max.request.bytes}: limits the bytes of all requests that are being
 *     handled. Above it, connections are not read. Partly received requests and large responses each have as much
 * @param connections limits on the number of connections, and on each connection
 * @param sendBufferBytes {@code socket.send.buffer.bytes}; -1 for the system's default
 * @param receiveBufferBytes {@code socket.receive.buffer.bytes}; -1 for the system's default
 * @param plaintextBrokers whether a connection without TLS may come from a broker of this cluster
 */
public record NetworkConfig(
        int eventLoops,
        int requestBytesMax,
        long queuedRequestBytesMax,
        ConnectionLimits connections,
        int sendBufferBytes,
        int receiveBufferBytes,
        boolean plaintextBrokers) {

    /**
     * @param queuedBytesMax bytes of one connection's requests that are being handled. Above it, the connection is not
     *     read
     * @param requestsMax requests of one connection that are being handled at a time
     * @param connectionsMax {@code max.connections}
     * @param connectionsPerIpMax {@code max.connections.per.ip}
     * @param idleMsMax {@code connections.max.idle.ms}
     * @param stalledMsMax how long a partly received request or a partly sent response may make no progress while
     *     others wait for its memory. At least 100. Connections are checked at least twice in this time
     * @param quotaWindows over which the use of client quotas is measured
     */
    public record ConnectionLimits(
            int queuedBytesMax,
            int requestsMax,
            int connectionsMax,
            int connectionsPerIpMax,
            long idleMsMax,
            long stalledMsMax,
            QuotaWindows quotaWindows) {
        private static final long STALLED_MS_MAX = 10_000;

        public ConnectionLimits(
                int queuedBytesMax, int requestsMax, int connectionsMax, int connectionsPerIpMax, long idleMsMax) {
            this(
                    queuedBytesMax,
                    requestsMax,
                    connectionsMax,
                    connectionsPerIpMax,
                    idleMsMax,
                    STALLED_MS_MAX,
                    QuotaWindows.DEFAULTS);
        }
    }

    /** Kafka's defaults, except that queued requests are limited. */
    public static final NetworkConfig DEFAULTS = new NetworkConfig(
            3,
            100 << 20,
            64L << 20,
            new ConnectionLimits(16 << 20, 256, Integer.MAX_VALUE, Integer.MAX_VALUE, 600_000),
            -1,
            -1,
            true);
}
