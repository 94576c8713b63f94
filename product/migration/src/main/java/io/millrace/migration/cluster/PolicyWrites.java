package io.millrace.migration.cluster;

import io.millrace.protocol.operation.OperationClient;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** Sends the changes of policies and offsets that a standby accepts only from its brokers. A failure is the exception of a Kafka error code. */
public interface PolicyWrites {
    KafkaFuture<Void> configure(ConfigResource resource, Collection<AlterConfigOp> edits);

    Map<ClientQuotaEntity, KafkaFuture<Void>> alterQuotas(Collection<ClientQuotaAlteration> edits);

    /** Blocks. */
    void removeAcls(Collection<AclBinding> acls);

    /** Sets offsets of a consumer group that has no members. */
    KafkaFuture<Void> commitOffsets(String group, Map<TopicPartition, OffsetAndMetadata> offsets);

    /** Sets start offsets of a share group that has no members. */
    KafkaFuture<Void> setStartOffsets(String group, Map<TopicPartition, Long> offsets);

    OperationClient operations();
}
