package io.millrace.security.acl;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Learns what clients do and may not do. Called on event loops, so it must not block. */
public interface AccessListener {
    AccessListener NONE = new AccessListener() {
        @Override
        public void denied(
                ClientAccess client, AclOperation operation, ResourceType type, String name, AclDecision decision) {}

        @Override
        public boolean followsData() {
            return false;
        }

        @Override
        public void usedTopic(ClientAccess client, AclOperation operation, String topic) {}
    };

    void denied(ClientAccess client, AclOperation operation, ResourceType type, String name, AclDecision decision);

    /** Whether {@link #usedTopic} has to be called. */
    boolean followsData();

    /** @param operation READ or WRITE */
    void usedTopic(ClientAccess client, AclOperation operation, String topic);
}
