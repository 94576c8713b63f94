package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.CommandErrors;
import io.millrace.migration.admin.AdminResponses;
import io.millrace.system.Amounts;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.TimestampType;

/** Warns if the settings of a topic defeat the old timestamps that {@code produce} has sent. */
final class OldTimestamps {
    /** Younger records are not worth a further connection. */
    private static final long AGE_MS_MIN = 60_000;

    private OldTimestamps() {}

    /** @param oldestMs the smallest timestamp that the input has given to a record */
    static Optional<String> warning(ClientOptions client, String topic, long oldestMs) {
        long ageMs = System.currentTimeMillis() - oldestMs;
        if (ageMs < AGE_MS_MIN) {
            return Optional.empty();
        }
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try (Admin admin = client.admin()) {
            return warning(
                    topic,
                    AdminResponses.await(
                            admin.describeConfigs(List.of(resource)).values().get(resource)),
                    ageMs);
        } catch (KafkaException | CliException e) {
            return Optional.of("Cannot check whether retention.ms of " + topic + " keeps records as old as these: "
                    + CommandErrors.explain(e).getMessage());
        }
    }

    private static Optional<String> warning(String topic, Config config, long ageMs) {
        String change = "millrace config set --topic " + topic + ' ';
        if (value(config, TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG).equals(TimestampType.LOG_APPEND_TIME.name)) {
            return Optional.of(
                    "Warning: " + topic + " has replaced the times of the records with the time of their arrival."
                            + " To keep the times of later ones, run: " + change + "message.timestamp.type=CreateTime");
        }
        String retention = value(config, TopicConfig.RETENTION_MS_CONFIG);
        long retentionMs = retention.isEmpty() ? -1 : Long.parseLong(retention);
        boolean deletes = value(config, TopicConfig.CLEANUP_POLICY_CONFIG).contains(TopicConfig.CLEANUP_POLICY_DELETE);
        if (!deletes || retentionMs < 0 || ageMs <= retentionMs) {
            return Optional.empty();
        }
        return Optional.of("Warning: " + topic + " keeps records for " + Amounts.duration(retentionMs)
                + ", and some of these are older. The broker can delete them at any moment. To keep them, run this now, and"
                + " check that none is missing: " + change + "retention.ms=-1");
    }

    private static String value(Config config, String key) {
        ConfigEntry entry = config.get(key);
        return entry == null || entry.value() == null ? "" : entry.value();
    }
}
