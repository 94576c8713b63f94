package io.millrace.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

class ClientAccessTest {
    private final List<String> events = new ArrayList<>();
    private boolean followsData = true;
    private final Authorizer authorizer = new Authorizer(new AccessListener() {
        @Override
        public void denied(
                ClientAccess client, AclOperation operation, ResourceType type, String name, AclDecision decision) {
            events.add(client.clientId() + " must not " + operation + " " + name);
        }

        @Override
        public boolean followsData() {
            return followsData;
        }

        @Override
        public void usedTopic(ClientAccess client, AclOperation operation, String topic) {
            events.add(client.clientId() + " may " + operation + " " + topic);
        }
    });
    private final ClientAccess ann =
            new ClientAccess(authorizer, new KafkaPrincipal("User", "ann"), "10.0.0.1").withClientId("app");

    @Test
    void reportsDenialsWithTheClientId() {
        authorizer.update(List.of(), true);
        assertThat(ann.permits(AclOperation.READ, ResourceType.TOPIC, "orders")).isFalse();
        assertThat(ann.allows(AclOperation.READ, ResourceType.TOPIC, "orders")).isFalse();
        assertThat(events).containsExactly("app must not READ orders");
    }

    @Test
    void reportsReadsAndWritesOfUnrestrictedClientsOnlyIfAsked() {
        authorizer.update(List.of(), false);
        assertThat(ann.mayReadUnnoticed()).isFalse();
        assertThat(ann.permits(AclOperation.WRITE, ResourceType.TOPIC, "orders"))
                .isTrue();
        assertThat(ann.permits(AclOperation.CREATE, ResourceType.TOPIC, "orders"))
                .isTrue();
        assertThat(events).containsExactly("app may WRITE orders");

        followsData = false;
        assertThat(ann.mayReadUnnoticed()).isTrue();
        assertThat(ann.permits(AclOperation.WRITE, ResourceType.TOPIC, "orders"))
                .isTrue();
        assertThat(events).hasSize(1);
    }
}
