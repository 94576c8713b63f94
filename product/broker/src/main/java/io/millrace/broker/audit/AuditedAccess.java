package io.millrace.broker.audit;

import io.millrace.security.acl.AccessListener;
import io.millrace.security.acl.AclDecision;
import io.millrace.security.acl.ClientAccess;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Writes refused operations to the audit log, and the use of topics if that is enabled. */
public final class AuditedAccess implements AccessListener {
    @Override
    public void denied(
            ClientAccess client, AclOperation operation, ResourceType type, String name, AclDecision decision) {
        AuditLog.denied(client, operation, type, name, decision);
    }

    @Override
    public boolean followsData() {
        return AuditLog.hasDataAccess();
    }

    @Override
    public void usedTopic(ClientAccess client, AclOperation operation, String topic) {
        AuditLog.usedTopic(client, operation, topic);
    }
}
