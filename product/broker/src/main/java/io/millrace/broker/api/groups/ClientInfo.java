package io.millrace.broker.api.groups;

import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.security.acl.ClientAccess;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Converts a request context to the client information that the group coordinator needs. */
final class ClientInfo {
    private ClientInfo() {}

    static GroupClient of(RequestContext context) {
        ClientAccess access = context.access();
        return new GroupClient(
                context.apiVersion(),
                context.clientId(),
                context.clientHost(),
                topic -> access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic),
                access.isBroker());
    }
}
