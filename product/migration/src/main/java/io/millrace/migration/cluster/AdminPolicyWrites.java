package io.millrace.migration.cluster;

import io.millrace.client.AdminResponses;
import io.millrace.client.ClusterAdmin;
import io.millrace.client.ResourceWriter;
import io.millrace.protocol.operation.OperationClient;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** Changes policies and offsets with Kafka's admin client. */
record AdminPolicyWrites(Admin admin) implements PolicyWrites {
    @Override
    public KafkaFuture<Void> configure(ConfigResource resource, Collection<AlterConfigOp> edits) {
        return Objects.requireNonNull(
                new ResourceWriter(admin).configure(Map.of(resource, edits)).get(resource));
    }

    @Override
    public Map<ClientQuotaEntity, KafkaFuture<Void>> alterQuotas(Collection<ClientQuotaAlteration> edits) {
        return new ResourceWriter(admin).alterQuotas(edits);
    }

    @Override
    public void removeAcls(Collection<AclBinding> acls) {
        new ResourceWriter(admin).removeAcls(acls).values().forEach(AdminResponses::await);
    }

    @Override
    public KafkaFuture<Void> commitOffsets(String group, Map<TopicPartition, OffsetAndMetadata> offsets) {
        return admin.alterConsumerGroupOffsets(group, offsets).all();
    }

    @Override
    public KafkaFuture<Void> setStartOffsets(String group, Map<TopicPartition, Long> offsets) {
        return admin.alterShareGroupOffsets(group, offsets).all();
    }

    @Override
    public OperationClient operations() {
        return ClusterAdmin.operations(admin);
    }
}
