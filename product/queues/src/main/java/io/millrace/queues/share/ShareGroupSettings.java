package io.millrace.queues.share;

import io.millrace.coordinator.group.share.ShareGroupConfig.Limited;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.config.keys.GroupConfigs.Queues;
import io.millrace.queues.delivery.DeliveryLimits;
import io.millrace.queues.delivery.WaitPolicy;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Settings for the deliveries of one share group.
 *
 * @param offsetReset {@code share.auto.offset.reset}, in lower case, if the group sets it
 * @param chosenIsolation {@code share.isolation.level}, if the group sets it
 * @param canRenew {@code share.renew.acknowledge.enable}
 */
public record ShareGroupSettings(
        DeliveryLimits limits,
        Optional<String> offsetReset,
        Optional<IsolationLevel> chosenIsolation,
        boolean canRenew,
        DeadLetterSettings deadLetters) {
    private static final String BY_DURATION = "by_duration:";

    private static final String BROKER_PREFIX = "group.share.";

    /** The settings of the broker, which groups can override within limits. */
    public record Defaults(
            Limited deliveryCount, Limited recordLocks, Limited lockMs, DeadLetterSettings.Defaults deadLetters) {
        public static Defaults of(ConfigValues values) {
            return new Defaults(
                    limited(values, "delivery.count.limit"),
                    limited(values, "partition.max.record.locks"),
                    limited(values, "record.lock.duration.ms"),
                    DeadLetterSettings.Defaults.of(values));
        }

        ShareGroupSettings of(ClusterImage image, String groupId) {
            Map<String, String> own = image.configs(new ConfigResource(ConfigResource.Type.GROUP, groupId));
            DeadLetterSettings letters = deadLetters.of(image, own);
            DeliveryLimits limits = new DeliveryLimits(
                    deliveryCount.of(image, groupId),
                    recordLocks.of(image, groupId),
                    lockMs.of(image, groupId),
                    letters.givenUp(),
                    waits(own));
            return new ShareGroupSettings(
                    limits,
                    Optional.ofNullable(own.get("share.auto.offset.reset"))
                            .map(reset -> reset.toLowerCase(Locale.ROOT)),
                    Optional.ofNullable(own.get("share.isolation.level"))
                            .map(level -> IsolationLevel.valueOf(level.toUpperCase(Locale.ROOT))),
                    Boolean.parseBoolean(own.getOrDefault("share.renew.acknowledge.enable", "true")),
                    letters);
        }
    }

    /** The isolation level with Kafka's default. */
    public IsolationLevel isolation() {
        return chosenIsolation.orElse(IsolationLevel.READ_UNCOMMITTED);
    }

    /** The sum of the delay and all back-offs of a record, for the described configuration of a group. */
    public static long totalWaitMs(Map<String, String> config) {
        int deliveries = Integer.parseInt(
                config.getOrDefault("share.delivery.count.limit", "1").strip());
        return IntStream.range(0, deliveries).mapToLong(waits(config)::waitMs).sum();
    }

    private static WaitPolicy waits(Map<String, String> own) {
        return new WaitPolicy(
                (Long) value(Queues.BACKOFF_MS, own),
                (Long) value(Queues.BACKOFF_MAX_MS, own),
                (Long) value(Queues.DELAY_MS, own),
                value(Queues.ORDER, own).equals("key"),
                (Integer) value(Queues.WAITING_RECORDS_MAX, own));
    }

    private static Object value(ConfigKey key, Map<String, String> own) {
        return key.parse(own.getOrDefault(key.name(), Objects.requireNonNull(key.defaultValue())));
    }

    /** Reads a key of the broker, and the limits for the group key of the same name. */
    public static Limited limited(ConfigValues values, String key) {
        return new Limited(
                "share." + key,
                values.intValue(BROKER_PREFIX + key),
                values.intValue(BROKER_PREFIX + "min." + key),
                values.intValue(BROKER_PREFIX + "max." + key));
    }

    /** Returns the start for a value of {@code share.auto.offset.reset} in lower case, as a timestamp of ListOffsets. */
    public static long startTimestamp(String reset, long nowMs) {
        if (reset.startsWith(BY_DURATION)) {
            return Math.max(
                    0,
                    nowMs
                            - Duration.parse(reset.substring(BY_DURATION.length()))
                                    .toMillis());
        }
        return reset.equals("earliest") ? ListOffsetsRequest.EARLIEST_TIMESTAMP : ListOffsetsRequest.LATEST_TIMESTAMP;
    }
}
