package io.millrace.migration.cluster;

import static io.millrace.client.AdminResponses.await;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.Uuid;

/**
 * The ids of a cluster and of its topics at one time. They tell the cluster from another one at the same address.
 *
 * @param clusterId empty if the cluster has none
 * @param topicIds by name, with the internal topics. All are zero before Kafka 2.8
 */
public record ClusterIdentity(String clusterId, Map<String, Uuid> topicIds) {
    /** Reads the id of the cluster last, so that the topics are not those of a successor. */
    public static ClusterIdentity read(Admin admin) {
        Map<String, Uuid> topicIds = topicIds(admin);
        return new ClusterIdentity(
                Objects.requireNonNullElse(await(admin.describeCluster().clusterId()), ""), topicIds);
    }

    static Map<String, Uuid> topicIds(Admin admin) {
        return await(admin.listTopics(new ListTopicsOptions().listInternal(true))
                        .listings())
                .stream()
                .collect(Collectors.toMap(
                        TopicListing::name, topic -> Objects.requireNonNullElse(topic.topicId(), Uuid.ZERO_UUID)));
    }

    /** Two clusters can be formatted with the same id, so a common topic has to confirm it. */
    public boolean isSameCluster(ClusterIdentity other) {
        return clusterId.equals(other.clusterId) && sharesTopicWith(other);
    }

    private boolean sharesTopicWith(ClusterIdentity other) {
        return topicIds.entrySet().stream().anyMatch(other.topicIds.entrySet()::contains);
    }

    /** Says how a later identity shows that the cluster was replaced or emptied. Empty if it does not. */
    public Optional<String> replacementIn(ClusterIdentity later) {
        if (!clusterId.equals(later.clusterId)) {
            return Optional.of("is now the cluster " + later.clusterId + " instead of " + clusterId);
        }
        return topicIds.isEmpty() || sharesTopicWith(later)
                ? Optional.empty()
                : Optional.of("has none of its earlier topics, so it may have lost its data");
    }

    /** Whether a topic exists, and has not been created again. */
    public boolean has(TopicDefinition topic) {
        return topic.id().equals(topicIds.get(topic.name()));
    }
}
