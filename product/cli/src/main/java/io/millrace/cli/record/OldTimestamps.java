package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.CommandErrors;
import io.millrace.migration.admin.AdminResponses;
import io.millrace.protocol.TimeRetention;
import io.millrace.system.Amounts;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Refuses a record of {@code produce} if the configuration of its topic would delete it at once, or discard its time. For one thread. */
final class OldTimestamps {
    /** Younger records are not worth a further connection. */
    private static final long AGE_MS_MIN = 60_000;

    private static final long RETRY_MS = 100;

    private final ClientOptions client;
    private final String topic;
    private final boolean needsTimes;
    private final PrintWriter err;
    private @Nullable Map<String, String> config;

    /** @param needsTimes true if the user has asked for the times of the records, with {@code --time-field} */
    OldTimestamps(ClientOptions client, String topic, boolean needsTimes, PrintWriter err) {
        this.client = client;
        this.topic = topic;
        this.needsTimes = needsTimes;
        this.err = err;
    }

    /** @throws CliException with the command that makes the topic keep the record */
    void check(@Nullable Long timestampMs, Producer<byte[], byte[]> producer) {
        long nowMs = System.currentTimeMillis();
        if (timestampMs == null || nowMs - timestampMs < AGE_MS_MIN) {
            return;
        }
        if (config == null) {
            producer.partitionsFor(topic); // creates a missing topic, as its first record would
            config = readConfig();
        }
        String change = "millrace config set --topic " + topic + ' ';
        if (TimestampType.LOG_APPEND_TIME.name.equals(config.get(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG))) {
            if (needsTimes) {
                throw CliException.failed("Topic " + topic
                        + " would replace the time of --time-field with the time of arrival. To keep the times, run: "
                        + change + "message.timestamp.type=CreateTime");
            }
            return;
        }
        TimeRetention retention = TimeRetention.of(config::get);
        if (retention.hasExpired(timestampMs, nowMs)) {
            throw CliException.failed("Its time is " + Instant.ofEpochMilli(timestampMs) + ", and topic " + topic
                    + " keeps records for " + Amounts.duration(retention.retentionMs())
                    + ", so retention would delete it. To keep such records, run: " + change + "retention.ms=-1");
        }
    }

    private Map<String, String> readConfig() {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try (Admin admin = client.admin()) {
            // The broker that answers may learn of a new topic a moment later.
            for (long waitedMs = 0; ; waitedMs += RETRY_MS) {
                try {
                    return AdminResponses.await(admin.describeConfigs(List.of(resource))
                                    .values()
                                    .get(resource))
                            .entries()
                            .stream()
                            .filter(entry -> entry.value() != null)
                            .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
                } catch (UnknownTopicOrPartitionException e) {
                    if (waitedMs > client.timeoutMs()) {
                        throw e;
                    }
                    Utils.sleep(RETRY_MS);
                }
            }
        } catch (AuthorizationException e) {
            err.println("millrace: Cannot check whether retention.ms of " + topic + " keeps records as old as these: "
                    + CommandErrors.explain(e).getMessage());
            err.flush();
            return Map.of();
        }
    }
}
