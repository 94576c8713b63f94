package io.millrace.broker.unknown;

import io.millrace.broker.activity.ActivityReport;
import io.millrace.broker.activity.ClusterActivity;
import io.millrace.broker.activity.UnknownLogRow;
import io.millrace.broker.lag.Await;
import io.millrace.broker.topics.TopicDefaults;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand.AdoptTopic;
import io.millrace.metadata.MetadataLog;
import io.millrace.replication.Replicas;
import io.millrace.security.acl.ClientAccess;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adopts and discards unknown logs. The methods wait, so they must not run on an event loop.
 *
 * @param deletionEnabled {@code delete.topic.enable}
 */
public record UnknownTopics(
        MetadataLog metadata,
        Replicas replicas,
        ClusterActivity activity,
        TopicDefaults defaults,
        boolean deletionEnabled) {
    private static final Logger LOG = LoggerFactory.getLogger(UnknownTopics.class);

    /**
     * Adopts the internal topics of a single broker. To be called before it serves clients, because their first requests would create
     * empty ones of the same names.
     */
    public void adoptInternalTopics() throws IOException {
        if (replicas.unknownLogs().count() == 0 || metadata.image().brokers().size() > 1) {
            return;
        }
        Map<String, Set<String>> idsByName = activity.unknownLogs(ClientAccess.UNRESTRICTED, "").rows().stream()
                .filter(row -> InternalTopics.isReserved(row.topic())
                        && metadata.image().topic(row.topic()).isEmpty())
                .collect(Collectors.groupingBy(
                        UnknownLogRow::topic, Collectors.mapping(UnknownLogRow::topicId, Collectors.toSet())));
        for (Map.Entry<String, Set<String>> topic : idsByName.entrySet()) {
            try {
                if (topic.getValue().size() == 1) {
                    LOG.info(
                            "Adopted the unknown logs of {}",
                            adopt(
                                    ClientAccess.UNRESTRICTED,
                                    topic.getValue().iterator().next(),
                                    "",
                                    0,
                                    false));
                }
            } catch (ApiException e) {
                LOG.warn("Cannot adopt the unknown logs of {}: {}", topic.getKey(), e.getMessage());
            }
        }
    }

    /**
     * Adopts the logs of all brokers, and returns the topic's name. See {@link AdoptionPlan#command}.
     *
     * @param force whether to go on without brokers that do not answer
     */
    public String adopt(ClientAccess access, String topicId, String newName, int partitions, boolean force)
            throws IOException {
        access.requireOnCluster(AclOperation.ALTER);
        ActivityReport<UnknownLogRow> report = activity.unknownLogs(access, topicId);
        if (report.truncated()) {
            throw new PolicyViolationException(
                    "The topic has more logs than a report can list, so it cannot be adopted.");
        }
        if (!force && !report.missingBrokers().isEmpty()) {
            throw new PolicyViolationException(
                    "The brokers " + report.missingBrokers()
                            + " do not answer, and may have more records of the topic. Start them and try again, or add --force.");
        }
        if (report.rows().isEmpty()) {
            throw notFound(topicId);
        }
        AdoptTopic command = new AdoptionPlan(Await.response(metadata.latest()), defaults)
                .command(report.rows(), newName, partitions);
        if (Await.response(metadata.submit(command)).result() instanceof CommandResult.Refused refused) {
            throw refused.error().exception(refused.message());
        }
        return command.topic().name();
    }

    /** Deletes the logs of this broker. */
    public void discard(ClientAccess access, String topicId) throws IOException {
        access.requireOnCluster(AclOperation.ALTER);
        if (!deletionEnabled) {
            throw Errors.TOPIC_DELETION_DISABLED.exception();
        }
        if (Await.response(replicas.unknownLogs().discard(Uuid.fromString(topicId))) == 0) {
            throw notFound(topicId);
        }
    }

    private static ApiException notFound(String topicId) {
        return new ResourceNotFoundException(
                "No unknown log has the topic id " + topicId + ". See 'millrace topic unknown'.");
    }
}
