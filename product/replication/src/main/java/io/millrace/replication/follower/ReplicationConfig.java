package io.millrace.replication.follower;

/**
 * Configuration of replication. Names, units and defaults are those of Kafka's broker configurations.
 *
 * @param lagTimeMaxMs replica.lag.time.max.ms
 * @param fetchers num.replica.fetchers: concurrent fetches for each leader
 * @param fetch limits of one fetch
 * @param backoffMs replica.fetch.backoff.ms
 * @param selector replica.selector.class (KIP-392)
 * @param comparisonTimeoutMs replica.comparison.timeout.ms
 * @param sessionTimeoutMs broker.session.timeout.ms
 */
public record ReplicationConfig(
        long lagTimeMaxMs,
        int fetchers,
        FetchLimits fetch,
        long backoffMs,
        Selector selector,
        long comparisonTimeoutMs,
        long sessionTimeoutMs) {
    public static final ReplicationConfig DEFAULTS = new ReplicationConfig(
            30_000, 1, new FetchLimits(500, 1, 1 << 20, 10 << 20), 1_000, Selector.DEFAULT, 30_000, 9_000);

    /** Where a consumer reads that names its rack. */
    public enum Selector {
        /** Depends on the version that has created the cluster. */
        DEFAULT,
        LEADER,
        RACK
    }

    public ReplicationConfig withPartitionMaxBytes(int bytes) {
        var limits = new FetchLimits(fetch.waitMaxMs, fetch.minBytes, bytes, fetch.responseMaxBytes);
        return new ReplicationConfig(
                lagTimeMaxMs, fetchers, limits, backoffMs, selector, comparisonTimeoutMs, sessionTimeoutMs);
    }

    /**
     * The interval at which a follower checks that its leader responds. After five checks without a response, it sends its consumers to
     * the leader. That is longer than a fetch waits, and longer than the controller takes to replace a dead leader: KafkaJS would wait
     * for the dead broker for five minutes.
     */
    long contactCheckMs() {
        return Math.max(1, Math.max(sessionTimeoutMs / 3, fetch.waitMaxMs / 2));
    }

    /** A leader sends no consumers to a follower that has not fetched for this long. That follower is about to send them back. */
    public long followerSilenceMaxMs() {
        return 3 * contactCheckMs();
    }

    /**
     * @param waitMaxMs replica.fetch.wait.max.ms
     * @param minBytes replica.fetch.min.bytes
     * @param partitionMaxBytes replica.fetch.max.bytes
     * @param responseMaxBytes replica.fetch.response.max.bytes
     */
    public record FetchLimits(int waitMaxMs, int minBytes, int partitionMaxBytes, int responseMaxBytes) {}
}
