package io.millrace.cli.record;

import io.millrace.api.admin.DescribeRecordTimesCall;
import io.millrace.api.admin.DescribeRecordTimesCall.Response;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.client.ClusterAdmin;
import io.millrace.client.ResourceReader;
import io.millrace.protocol.TimeRetention;
import io.millrace.system.Amounts;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Refuses a record of {@code produce} if the configuration of its topic would delete it at once, or discard its time. For one thread. */
final class OldTimestamps {
    /** Younger records are not worth a further connection. */
    private static final long AGE_MS_MIN = 60_000;

    private static final long RETRY_MS = 100;
    private static final TimeRetention KAFKA_DEFAULT =
            new TimeRetention(Duration.ofDays(7).toMillis());

    private final ClientOptions client;
    private final String topic;
    private final boolean needsTimes;
    private @Nullable Response times;
    private boolean isRetentionAssumed;

    /** @param needsTimes true if the user has asked for the times of the records, with {@code --time-field} */
    OldTimestamps(ClientOptions client, String topic, boolean needsTimes) {
        this.client = client;
        this.topic = topic;
        this.needsTimes = needsTimes;
    }

    /** @throws CliException with the command that makes the topic keep the record */
    void check(@Nullable Long timestampMs, Producer<byte[], byte[]> producer) {
        long nowMs = System.currentTimeMillis();
        if (timestampMs == null || nowMs - timestampMs < AGE_MS_MIN) {
            return;
        }
        if (times == null) {
            producer.partitionsFor(topic); // creates a missing topic, as its first record would
            times = readTimes();
        }
        if (times.isReplaced()) {
            if (needsTimes) {
                throw CliException.failed("Topic " + topic
                        + " would replace the time of --time-field with the time of arrival. To keep the times, run: "
                        + change("message.timestamp.type=CreateTime"));
            }
            return;
        }
        TimeRetention retention = times.retention();
        if (retention.hasExpired(timestampMs, nowMs)) {
            if (isRetentionAssumed) {
                throw CliException.failed("Its time is " + Instant.ofEpochMilli(timestampMs)
                        + ", so Kafka's default retention would delete it. To check the retention of topic " + topic
                        + ", you need the operation DescribeConfigs on it.");
            }
            throw CliException.failed("Its time is " + Instant.ofEpochMilli(timestampMs) + ", and topic " + topic
                    + " keeps records for " + Amounts.duration(retention.retentionMs())
                    + ", so retention would delete it. To keep such records, run: " + change("retention.ms=-1"));
        }
    }

    private Response readTimes() {
        try (Admin admin = client.admin()) {
            // The broker that answers may learn of a new topic a moment later.
            for (long waitedMs = 0; ; waitedMs += RETRY_MS) {
                try {
                    return ClusterAdmin.operations(admin)
                            .find(DescribeRecordTimesCall.TYPE, new DescribeRecordTimesCall.Request(topic))
                            .orElseGet(() -> describeConfig(admin));
                } catch (UnknownTopicOrPartitionException e) {
                    if (waitedMs > client.timeoutMs()) {
                        throw e;
                    }
                    Utils.sleep(RETRY_MS);
                }
            }
        }
    }

    /** For Apache Kafka. */
    private Response describeConfig(Admin admin) {
        try {
            Config config = new ResourceReader(admin).topicConfig(topic);
            return Response.of(key ->
                    Optional.ofNullable(config.get(key)).map(ConfigEntry::value).orElse(null));
        } catch (AuthorizationException e) {
            isRetentionAssumed = true;
            return new Response(KAFKA_DEFAULT, false);
        }
    }

    private String change(String setting) {
        return "millrace config set --topic " + topic + ' ' + setting;
    }
}
