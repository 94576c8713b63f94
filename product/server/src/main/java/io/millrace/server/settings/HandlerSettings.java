package io.millrace.server.settings;

import io.millrace.broker.topics.TopicDefaults;
import io.millrace.broker.topics.TopicDefaults.CoordinatorTopic;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerShareGroupKeys;
import io.millrace.metadata.config.keys.BrokerTransactionKeys;
import io.millrace.metadata.config.keys.ConfigValues;

/**
 * Settings of the request handlers.
 *
 * @param deleteTopics {@code delete.topic.enable}
 * @param partitionsPerDescription {@code max.request.partition.size.limit}
 * @param fetchBytesMax {@code fetch.max.bytes}
 * @param fetchSessionsMax {@code max.incremental.fetch.session.cache.slots}
 */
public record HandlerSettings(
        TopicDefaults topicDefaults,
        boolean deleteTopics,
        int partitionsPerDescription,
        int fetchBytesMax,
        int fetchSessionsMax) {

    public static HandlerSettings of(ConfigValues values) {
        return new HandlerSettings(
                topicDefaults(values),
                values.bool(BrokerConfigs.DELETE_TOPIC_ENABLE),
                values.intValue(BrokerConfigs.MAX_REQUEST_PARTITION_SIZE_LIMIT),
                values.intValue(BrokerConfigs.FETCH_MAX_BYTES),
                values.intValue(BrokerConfigs.MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS));
    }

    private static TopicDefaults topicDefaults(ConfigValues values) {
        return new TopicDefaults(
                values.intValue(BrokerConfigs.NUM_PARTITIONS),
                (short) values.intValue(BrokerConfigs.DEFAULT_REPLICATION_FACTOR),
                new CoordinatorTopic(
                        values.intValue(BrokerConfigs.OFFSETS_TOPIC_NUM_PARTITIONS),
                        (short) values.intValue(BrokerConfigs.OFFSETS_TOPIC_REPLICATION_FACTOR),
                        values.intValue(BrokerConfigs.OFFSETS_TOPIC_SEGMENT_BYTES),
                        1),
                new CoordinatorTopic(
                        values.intValue(BrokerTransactionKeys.TOPIC_PARTITIONS),
                        (short) values.intValue(BrokerTransactionKeys.TOPIC_REPLICATION_FACTOR),
                        values.intValue(BrokerTransactionKeys.TOPIC_SEGMENT_BYTES),
                        values.intValue(BrokerTransactionKeys.TOPIC_MIN_ISR)),
                new CoordinatorTopic(
                        values.intValue(BrokerShareGroupKeys.TOPIC_PARTITIONS),
                        (short) values.intValue(BrokerShareGroupKeys.TOPIC_REPLICATION_FACTOR),
                        values.intValue(BrokerShareGroupKeys.TOPIC_SEGMENT_BYTES),
                        values.intValue(BrokerShareGroupKeys.TOPIC_MIN_ISR)));
    }
}
