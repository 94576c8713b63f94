package io.millrace.server.settings;

import io.millrace.broker.groups.InternalTopicLog;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig.Bounded;
import io.millrace.coordinator.group.consumer.MigrationPolicy;
import io.millrace.coordinator.group.share.ShareGroupConfig;
import io.millrace.coordinator.transaction.TransactionConfig;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerShareGroupKeys;
import io.millrace.metadata.config.keys.BrokerTransactionKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.queues.share.ShareGroupSettings;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;

/** Settings of the group coordinator and the transaction coordinator. */
public final class CoordinatorSettings {
    private static final String CONSUMER_GROUP = "group.consumer.";

    private CoordinatorSettings() {}

    /**
     * @param partitions number of partitions of {@code __consumer_offsets}
     * @param batchBytesMax {@code max.message.bytes} of that topic
     */
    public static GroupConfig groups(ConfigValues values, int partitions, IntSupplier batchBytesMax) {
        GroupConfig defaults = GroupConfig.DEFAULTS;
        return new GroupConfig(
                partitions,
                values.intValue(BrokerConfigs.GROUP_MIN_SESSION_TIMEOUT_MS),
                values.intValue(BrokerConfigs.GROUP_MAX_SESSION_TIMEOUT_MS),
                values.intValue(BrokerConfigs.GROUP_INITIAL_REBALANCE_DELAY_MS),
                values.intValue(BrokerConfigs.GROUP_MAX_SIZE),
                values.intValue(BrokerConfigs.OFFSET_METADATA_MAX_BYTES),
                TimeUnit.MINUTES.toMillis(values.intValue(BrokerConfigs.OFFSETS_RETENTION_MINUTES)),
                values.longValue(BrokerConfigs.OFFSETS_RETENTION_CHECK_INTERVAL_MS),
                batchBytesMax,
                defaults.maxPendingMembers(),
                defaults.maxWaitingRequests(),
                new ShareGroupConfig(
                        ShareGroupSettings.limited(values, "session.timeout.ms"),
                        ShareGroupSettings.limited(values, "heartbeat.interval.ms"),
                        ShareGroupSettings.limited(values, "assignment.interval.ms"),
                        values.intValue(BrokerShareGroupKeys.MAX_SIZE)),
                StreamsGroupSettings.of(values));
    }

    /** How {@code __consumer_offsets} is written. */
    public static InternalTopicLog.Writes offsetsWrites(ConfigValues values) {
        CompressionType codec = CompressionType.forId(values.intValue(BrokerConfigs.OFFSETS_TOPIC_COMPRESSION_CODEC));
        return new InternalTopicLog.Writes(
                values.intValue(BrokerConfigs.OFFSETS_COMMIT_TIMEOUT_MS),
                Compression.of(codec).build());
    }

    /** How {@code __share_group_state} is written. */
    public static InternalTopicLog.Writes shareWrites(ConfigValues values) {
        return new InternalTopicLog.Writes(values.intValue(BrokerShareGroupKeys.WRITE_TIMEOUT_MS), Compression.NONE);
    }

    /** How much of {@code __share_group_state} is read at a time. */
    public static int shareLoadBytes(ConfigValues values) {
        return values.intValue(BrokerShareGroupKeys.LOAD_BUFFER_SIZE);
    }

    /** How much of {@code __consumer_offsets} is read at a time. */
    public static int offsetsLoadBytes(ConfigValues values) {
        return values.intValue(BrokerConfigs.OFFSETS_LOAD_BUFFER_SIZE);
    }

    /** Settings of groups with the consumer protocol (KIP-848). */
    public static ConsumerGroupConfig consumerGroups(ConfigValues values) {
        return new ConsumerGroupConfig(
                bounded(values, "session.timeout.ms"),
                bounded(values, "heartbeat.interval.ms"),
                bounded(values, "assignment.interval.ms"),
                values.intValue(CONSUMER_GROUP + "max.size"),
                values.list(CONSUMER_GROUP + "assignors"),
                MigrationPolicy.valueOf(
                        values.string(CONSUMER_GROUP + "migration.policy").toUpperCase(Locale.ROOT)));
    }

    private static Bounded bounded(ConfigValues values, String key) {
        return new Bounded(
                values.intValue(CONSUMER_GROUP + key),
                values.intValue(CONSUMER_GROUP + "min." + key),
                values.intValue(CONSUMER_GROUP + "max." + key));
    }

    /**
     * @param partitions number of partitions of {@code __transaction_state}
     * @param batchBytesMax {@code max.message.bytes} of that topic
     */
    public static TransactionConfig transactions(ConfigValues values, int partitions, IntSupplier batchBytesMax) {
        return new TransactionConfig(
                partitions,
                values.intValue(BrokerTransactionKeys.MAX_TIMEOUT_MS),
                values.intValue(BrokerTransactionKeys.ID_EXPIRATION_MS),
                values.intValue(BrokerTransactionKeys.EXPIRY_CHECK_INTERVAL_MS),
                batchBytesMax,
                TransactionConfig.DEFAULTS.maxWaitingRequests());
    }

    /** How much of {@code __transaction_state} is read at a time. */
    public static int transactionsLoadBytes(ConfigValues values) {
        return values.intValue(BrokerTransactionKeys.LOAD_BUFFER_SIZE);
    }
}
