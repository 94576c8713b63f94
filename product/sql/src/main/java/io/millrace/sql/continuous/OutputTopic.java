package io.millrace.sql.continuous;

import com.google.common.math.LongMath;
import io.millrace.client.ResourceReader;
import io.millrace.protocol.TimeRetention;
import io.millrace.sql.QueryException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;

/** Prepares the topics into which a continuous query writes. */
final class OutputTopic {
    static final long DEFAULT_RETENTION_MS = TimeUnit.DAYS.toMillis(7);

    /** Kafka's default. */
    private static final long DEFAULT_MESSAGE_BYTES = 1_048_588;

    /** The relation of a query's rows to its records. */
    enum Rows {
        /** A record gives at most one row, which has its key. So compaction keeps the same records in both topics. */
        WITH_SAME_KEYS,
        OF_RECORDS,
        OF_WINDOWS
    }

    private OutputTopic() {}

    static OutputRetention retention(ContinuousClients clients, Pipeline pipeline) {
        return new OutputRetention(
                pipeline,
                config(clients, pipeline.input()).map(OutputTopic::timeRetention),
                config(clients, pipeline.output())
                        .map(config ->
                                config.get("message.timestamp.type").value().equals("CreateTime")
                                        ? timeRetention(config)
                                        : new TimeRetention(-1)));
    }

    private static TimeRetention timeRetention(Config config) {
        return TimeRetention.of(key -> config.get(key).value());
    }

    /** Goes by the input if the user may not read the configuration of the output. */
    static boolean isCompacted(ContinuousClients clients, Pipeline pipeline) {
        return config(clients, pipeline.output())
                .or(() -> config(clients, pipeline.input()))
                .filter(config -> config.get("cleanup.policy").value().contains("compact"))
                .isPresent();
    }

    private static long retentionMs(Config config) {
        return Long.parseLong(config.get("retention.ms").value());
    }

    private static Optional<Config> config(ContinuousClients clients, String topic) {
        try {
            return Optional.of(new ResourceReader(clients.admin()).topicConfig(topic));
        } catch (TopicAuthorizationException withoutDescribeConfigs) {
            return Optional.empty();
        }
    }

    /**
     * Creates the output if it is missing. It keeps records as long as the input does, because rows keep their times.
     *
     * @param validateOnly only asks the cluster whether it would create it
     */
    static void prepare(
            ContinuousClients clients, Pipeline pipeline, Rows rows, Notices notices, boolean validateOnly) {
        Optional<Config> input = config(clients, pipeline.input());
        int partitions = clients.consumer().partitionsFor(pipeline.input()).size();
        if (create(
                clients,
                pipeline.output(),
                partitions,
                input.map(config -> outputConfig(config, rows, pipeline.windows())),
                validateOnly)) {
            return;
        }
        if (pipeline.windows() != null) {
            retention(clients, pipeline).requireRoomForWindows();
        }
        if (rows != Rows.OF_WINDOWS
                && input.filter(config -> !deletes(config)).isPresent()
                && config(clients, pipeline.output())
                        .filter(config -> deletes(config) && retentionMs(config) >= 0)
                        .isPresent()) {
            notices.once("The topic '" + pipeline.input() + "' keeps its keys for ever, but '" + pipeline.output()
                    + "' deletes old rows. To keep them, run: millrace config set "
                    + (rows == Rows.WITH_SAME_KEYS ? "cleanup.policy=compact" : "retention.ms=-1") + " --topic "
                    + pipeline.output());
        }
    }

    /** @throws QueryException if the user may not create or write the topic for dead letters */
    static void prepareLetters(ContinuousClients clients, Pipeline pipeline, boolean validateOnly) {
        String topic = pipeline.letterTopic();
        if (topic == null) {
            return;
        }
        try {
            if (create(
                            clients,
                            topic,
                            1,
                            config(clients, pipeline.input()).map(OutputTopic::deadLetterConfig),
                            validateOnly)
                    || new QueryPermissions(pipeline, clients).allows(topic, AclOperation.WRITE)) {
                return;
            }
        } catch (TopicAuthorizationException e) {
            throw lettersDenied(topic, e);
        }
        throw lettersDenied(topic, null);
    }

    private static QueryException lettersDenied(String topic, @Nullable Throwable cause) {
        return QueryException.failed(
                "Not authorized: dead letters need Write on the topic '" + topic
                        + "', and Create if it is missing."
                        + " Name another topic with --dead-letters, or allow it with: millrace acl add --user USER --topic "
                        + topic + " --write --create",
                cause);
    }

    private static boolean deletes(Config config) {
        return config.get("cleanup.policy").value().contains("delete");
    }

    private static Map<String, String> outputConfig(Config input, Rows rows, @Nullable WindowRules windows) {
        Map<String, String> config = new HashMap<>();
        String policy = input.get("cleanup.policy").value();
        if (rows == Rows.WITH_SAME_KEYS && policy.contains("compact")) {
            config.put("cleanup.policy", policy);
            Stream.of("delete.retention.ms", "min.compaction.lag.ms")
                    .forEach(key -> config.put(key, input.get(key).value()));
        }
        long retentionMs = timeRetention(input).retentionMs();
        if (retentionMs >= 0 && windows != null && windows.sizeMs() + windows.graceMs() >= TimeUnit.DAYS.toMillis(1)) {
            // A row is this old when it is written.
            retentionMs = LongMath.saturatedAdd(
                    Math.max(retentionMs, DEFAULT_RETENTION_MS), windows.sizeMs() + windows.graceMs());
        }
        if (retentionMs < 0 || retentionMs > DEFAULT_RETENTION_MS) {
            config.put("retention.ms", String.valueOf(retentionMs));
        }
        if (messageBytes(input) > DEFAULT_MESSAGE_BYTES) {
            config.put("max.message.bytes", String.valueOf(messageBytes(input)));
        }
        return config;
    }

    /** A letter is the only copy of its record once the input has deleted that, so compaction must not remove it. */
    private static Map<String, String> deadLetterConfig(Config input) {
        Map<String, String> config = outputConfig(input, Rows.OF_RECORDS, null);
        config.put("cleanup.policy", "delete");
        config.put(
                "max.message.bytes",
                String.valueOf(Math.min(Integer.MAX_VALUE, messageBytes(input) + DeadLetter.HEADER_BYTES_MAX)));
        return config;
    }

    private static long messageBytes(Config config) {
        return Long.parseLong(config.get("max.message.bytes").value());
    }

    /** Returns false if the topic exists. */
    private static boolean create(
            ContinuousClients clients,
            String name,
            int partitions,
            Optional<Map<String, String>> config,
            boolean validateOnly) {
        if (!clients.consumer().partitionsFor(name).isEmpty()) {
            return false;
        }
        var topic = new NewTopic(name, Optional.of(partitions), Optional.empty()).configs(config.orElse(Map.of()));
        try {
            ContinuousClients.await(clients.admin()
                    .createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(validateOnly))
                    .all());
            return true;
        } catch (TopicExistsException byAnotherProcess) {
            return false;
        }
    }
}
