package io.millrace.insight.activity;

import io.millrace.api.report.ActivityQuery;
import io.millrace.api.report.ActivityRows.ChangeRow;
import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.api.report.ActivityRows.PinRow;
import io.millrace.api.report.ActivityRows.TopicRow;
import io.millrace.api.report.ActivityRows.WriterRow;
import io.millrace.api.report.DeletedTopicRow;
import io.millrace.api.report.RackRow;
import io.millrace.api.report.TieredRow;
import io.millrace.broker.operation.OperationContext;
import io.millrace.security.acl.ClientAccess;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Applies ACLs to reports. Each needs the permissions of the Kafka request that reveals the same kind of data. */
final class ActivityAccess {
    private ActivityAccess() {}

    /** Throws an authorization exception if the client may not ask at all. */
    static void require(OperationContext context, ActivityQuery.Subject subject, String name) {
        ClientAccess access = context.access();
        switch (subject) {
            case TOPICS, DELETED, PINS, TIERED, RACKS -> requireOnTopic(context, AclOperation.DESCRIBE, name);
            case WRITERS -> requireOnTopic(context, AclOperation.READ, name);
            case LAG -> {
                if (!name.isEmpty()) {
                    context.requireOnGroup(AclOperation.DESCRIBE, name);
                }
            }
            case UNKNOWN,
                    CLIENTS,
                    DEPENDENCIES,
                    BALANCE,
                    DISKS,
                    BROKERS,
                    TRAFFIC,
                    REPAIR,
                    MEMORY,
                    STORE,
                    LOST_OBJECTS,
                    FILES -> access.requireOnCluster(AclOperation.DESCRIBE);
            case DAMAGE -> {
                // As in Kafka, the permission to describe the cluster reveals the state of all replicas.
                if (name.isEmpty() || !access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name)) {
                    access.requireOnCluster(AclOperation.DESCRIBE);
                }
            }
            case SUSPECT -> requireOnTopic(context, AclOperation.READ, BrokerDamage.topicOf(name));
            case CHANGES -> {
                access.requireOnCluster(AclOperation.DESCRIBE);
                access.requireOnCluster(AclOperation.DESCRIBE_CONFIGS);
            }
        }
    }

    private static void requireOnTopic(OperationContext context, AclOperation operation, String topic) {
        if (!topic.isEmpty()) {
            context.requireOnTopic(operation, topic);
        }
    }

    static boolean isVisible(ClientAccess access, Record row) {
        return switch (row) {
            case TopicRow topic -> access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.topic());
            case TieredRow tiered -> access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, tiered.topic());
            case RackRow racks -> access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, racks.topic());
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
