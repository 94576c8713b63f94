package io.millrace.broker.activity;

import io.millrace.broker.activity.ActivityRows.ChangeRow;
import io.millrace.broker.activity.ActivityRows.LagRow;
import io.millrace.broker.activity.ActivityRows.PinRow;
import io.millrace.broker.activity.ActivityRows.TopicRow;
import io.millrace.broker.activity.ActivityRows.WriterRow;
import io.millrace.broker.tiering.TieredRow;
import io.millrace.security.acl.ClientAccess;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.ResourceType;

/** Applies ACLs to reports. Each needs the permissions of the Kafka request that reveals the same kind of data. */
final class ActivityAccess {
    private ActivityAccess() {}

    /** Throws an authorization exception if the client may not ask at all. */
    static void require(ClientAccess access, ActivityQuery query) {
        String name = query.argument();
        switch (query.subject()) {
            case TOPICS, DELETED, PINS, TIERED -> requireOnTopic(access, AclOperation.DESCRIBE, name);
            case WRITERS -> requireOnTopic(access, AclOperation.READ, name);
            case LAG -> {
                if (!name.isEmpty() && !access.permits(AclOperation.DESCRIBE, ResourceType.GROUP, name)) {
                    throw new GroupAuthorizationException(
                            access.principal() + " needs the operation DESCRIBE on the group.");
                }
            }
            case UNKNOWN, CLIENTS, BALANCE, DISKS, BROKERS, TRAFFIC, REPAIR, MEMORY, STORE ->
                access.requireOnCluster(AclOperation.DESCRIBE);
            case DAMAGE -> {
                // As in Kafka, the permission to describe the cluster reveals the state of all replicas.
                if (name.isEmpty() || !access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name)) {
                    access.requireOnCluster(AclOperation.DESCRIBE);
                }
            }
            case SUSPECT -> requireOnTopic(access, AclOperation.READ, BrokerDamage.topicOf(name));
            case LOST_OBJECTS, FILES -> access.requireOnCluster(AclOperation.DESCRIBE);
            case VERIFY, READ_OBJECTS, FIND_OBJECTS -> access.requireOnCluster(AclOperation.ALTER);
            case CHANGES -> {
                access.requireOnCluster(AclOperation.DESCRIBE);
                access.requireOnCluster(AclOperation.DESCRIBE_CONFIGS);
            }
        }
    }

    private static void requireOnTopic(ClientAccess access, AclOperation operation, String topic) {
        if (!topic.isEmpty() && !access.permits(operation, ResourceType.TOPIC, topic)) {
            throw new TopicAuthorizationException(
                    access.principal() + " needs the operation " + operation + " on the topic.");
        }
    }

    static boolean isVisible(ClientAccess access, Record row) {
        return switch (row) {
            case TopicRow topic -> access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.topic());
            case TieredRow tiered -> access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, tiered.topic());
            case PinRow pin -> access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, pin.topic());
            case DeletedTopicRow topic -> access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.topic());
            case WriterRow writer -> access.allows(AclOperation.READ, ResourceType.TOPIC, writer.topic());
            case LagRow lag ->
                access.allows(AclOperation.DESCRIBE, ResourceType.GROUP, lag.group())
                        && access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, lag.topic());
            case ChangeRow change
            when change.kind().equals("topic") || change.kind().equals("group") ->
                access.allows(AclOperation.DESCRIBE_CONFIGS, ResourceType.fromString(change.kind()), change.name());
            default -> true;
        };
    }
}
