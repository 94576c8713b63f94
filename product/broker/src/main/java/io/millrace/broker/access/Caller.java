package io.millrace.broker.access;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.TopicImage;
import io.millrace.security.acl.ClientAccess;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * The client that sent a request.
 *
 * @param version of the request
 * @param image resolves topic ids, since ACLs have names
 * @param autoCreateTopics {@code auto.create.topics.enable}
 */
record Caller(ClientAccess access, short version, ClusterImage image, Predicate<ClusterImage> autoCreateTopics) {
    boolean allowsTopic(AclOperation operation, String name) {
        return access.allows(operation, ResourceType.TOPIC, name);
    }

    boolean allowsGroup(AclOperation operation, String id) {
        return access.allows(operation, ResourceType.GROUP, id);
    }

    boolean allowsTransaction(AclOperation operation, String transactionalId) {
        return access.allows(operation, ResourceType.TRANSACTIONAL_ID, transactionalId);
    }

    /** Whether a request for the topic can go on. The audit log has those that cannot. */
    boolean permitsTopic(AclOperation operation, String name) {
        return access.permits(operation, ResourceType.TOPIC, name);
    }

    /** See {@link #permitsTopic}. */
    boolean permitsGroup(AclOperation operation, String id) {
        return access.permits(operation, ResourceType.GROUP, id);
    }

    /** See {@link #permitsTopic}. */
    boolean permitsTransaction(AclOperation operation, String transactionalId) {
        return access.permits(operation, ResourceType.TRANSACTIONAL_ID, transactionalId);
    }

    void requireGroup(AclOperation operation, String id) {
        if (!permitsGroup(operation, id)) {
            throw Errors.GROUP_AUTHORIZATION_FAILED.exception();
        }
    }

    void requireTransaction(AclOperation operation, String transactionalId) {
        if (!permitsTransaction(operation, transactionalId)) {
            throw Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception();
        }
    }

    /** The name that a request gives a topic, or the name of its id. Null if there is no topic with the id. */
    @Nullable
    String topicName(@Nullable String name, Uuid id) {
        return id.equals(Uuid.ZERO_UUID)
                ? name
                : image.topic(id).map(TopicImage::name).orElse(null);
    }

    /**
     * Removes the topics for which the client lacks a permission, and returns them. Unknown topic ids stay: the handler reports them.
     *
     * @param name returns null for an unknown topic id
     */
    <T> List<T> removeRefused(Collection<T> topics, AclOperation operation, Function<T, @Nullable String> name) {
        List<T> refused = new ArrayList<>();
        for (Iterator<T> all = topics.iterator(); all.hasNext(); ) {
            T topic = all.next();
            String topicName = name.apply(topic);
            if (topicName != null && !permitsTopic(operation, topicName)) {
                refused.add(topic);
                all.remove();
            }
        }
        return refused;
    }

    /** The operations on the cluster for a response. As in Kafka, none without the permission to describe it. */
    int clusterOperations(int operations) {
        if (operations == Integer.MIN_VALUE) {
            return operations;
        }
        return access.allowsOnCluster(AclOperation.DESCRIBE)
                ? access.allowedOf(operations, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
                : 0;
    }
}
