package io.millrace.broker.topics;

/**
 * Settings for topics whose request does not contain them.
 *
 * @param numPartitions num.partitions
 * @param replicationFactor default.replication.factor
 * @param offsets settings of __consumer_offsets
 * @param transactions settings of __transaction_state
 * @param shareState settings of __share_group_state
 */
public record TopicDefaults(
        int numPartitions,
        short replicationFactor,
        CoordinatorTopic offsets,
        CoordinatorTopic transactions,
        CoordinatorTopic shareState) {

    /**
     * Settings of a coordinator's internal topic.
     *
     * @param partitions offsets.topic.num.partitions, transaction.state.log.num.partitions
     * @param replicationFactor offsets.topic.replication.factor, transaction.state.log.replication.factor
     * @param segmentBytes offsets.topic.segment.bytes, transaction.state.log.segment.bytes
     * @param minInSyncReplicas transaction.state.log.min.isr
     */
    public record CoordinatorTopic(int partitions, short replicationFactor, int segmentBytes, int minInSyncReplicas) {}
}
