package io.millrace.cli.group;

import io.millrace.api.queues.StartQueueCall;
import io.millrace.cli.command.AdminCommand;
import io.millrace.client.OffsetReader;
import io.millrace.client.RequestRetries;
import io.millrace.insight.verdict.QueueRetention.TopicLimits;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.config.keys.GroupConfigs.Queues;
import io.millrace.metadata.team.TeamLimits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.internals.Topic;

/** The settings and steps that make a share group a queue, for {@code queue create} and {@code apply}. */
public final class QueueSetup {
    public static final String ATTEMPTS = "share.delivery.count.limit";
    public static final String LOCK = "share.record.lock.duration.ms";
    public static final String ENABLE = TopicConfig.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE_CONFIG;

    /** The start of the names of dead-letter topics, unless the brokers have another one. */
    public static final String LETTER_PREFIX = TeamLimits.DEAD_LETTERS;

    private static final String RESET = "share.auto.offset.reset";

    private static final int DEFAULT_MESSAGE_BYTES = 1_048_588;

    private QueueSetup() {}

    public static Map<String, String> defaults(String group) {
        return Map.of(
                RESET,
                "earliest",
                "share.isolation.level",
                "read_committed",
                ATTEMPTS,
                "10",
                Queues.BACKOFF_MS.name(),
                "1000",
                GroupConfigs.DEAD_LETTER_TOPIC,
                LETTER_PREFIX + group,
                GroupConfigs.DEAD_LETTER_COPY,
                "true");
    }

    /** Tells the keys of share groups from those of other groups. */
    public static boolean isQueueKey(String key) {
        return key.startsWith("share.") || key.startsWith("errors.deadletterqueue.");
    }

    public static boolean allowsLetterTopic(String name, String prefix) {
        return Topic.isValid(name) && name.startsWith(prefix) && !name.startsWith("__");
    }

    /** A redrive finds a job only by its letter, so letters stay as long as jobs, or for ever if that time is unknown. They may be as large. */
    public static Map<String, String> letterConfig(Optional<TopicLimits> jobs) {
        Map<String, String> config = new HashMap<>(Map.of(
                ENABLE,
                "true",
                TopicConfig.CLEANUP_POLICY_CONFIG,
                TopicConfig.CLEANUP_POLICY_DELETE,
                TopicConfig.RETENTION_BYTES_CONFIG,
                "-1",
                TopicConfig.RETENTION_MS_CONFIG,
                jobs.map(TopicLimits::equalRetention).orElse("-1")));
        jobs.map(limits -> limits.config().get(TopicConfig.MAX_MESSAGE_BYTES_CONFIG))
                .filter(bytes -> Long.parseLong(bytes.strip()) > DEFAULT_MESSAGE_BYTES)
                .ifPresent(bytes -> config.put(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, bytes));
        return config;
    }

    public static boolean startsAtBeginning(Map<String, String> settings) {
        return "earliest".equalsIgnoreCase(settings.get(RESET));
    }

    /** Lets the group know its topic, so that retention spares the jobs, and the backlog shows, before the first worker. Returns a warning if the cluster cannot do that. */
    public static Optional<String> start(Admin admin, String group, String jobs, boolean isNew) {
        try {
            var reader = new OffsetReader(admin);
            var _ = reader.shareStates(group); // waits for the coordinator
            Map<Integer, Long> starts = new HashMap<>();
            if (!isNew) {
                var partitions = RequestRetries.call(() -> AdminCommand.describePartitions(admin, List.of(jobs)));
                reader.list(partitions.keySet(), OffsetSpec.earliest())
                        .forEach((id, start) -> starts.put(id.partition(), start));
            }
            var _ = AdminCommand.operations(admin)
                    .call(StartQueueCall.TYPE, new StartQueueCall.Request(group, jobs, starts));
            return Optional.empty();
        } catch (AuthorizationException e) {
            throw new AuthorizationException(
                    "Queue " + group
                            + " is not set up, because retention would not spare its jobs. You need READ on the group and on topic "
                            + jobs + ", which 'millrace acl add' grants: " + e.getMessage(),
                    e);
        } catch (PolicyViolationException e) {
            throw new PolicyViolationException("Queue " + group + " is not set up. " + e.getMessage(), e);
        } catch (ApiException e) {
            return Optional.of("Retention spares the jobs of topic " + jobs
                    + ", and the group shows them, only after its first worker has connected: " + e.getMessage());
        }
    }
}
