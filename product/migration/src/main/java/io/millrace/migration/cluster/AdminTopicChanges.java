package io.millrace.migration.cluster;

import static io.millrace.migration.admin.AdminResponses.await;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;

/** Changes topics with Kafka's admin client. */
record AdminTopicChanges(Admin admin) implements TopicChanges {
    @Override
    public void increasePartitions(String topic, int count) {
        await(admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(count)))
                .all());
    }

    @Override
    public void alterConfig(String topic, List<AlterConfigOp> changes) {
        await(admin.incrementalAlterConfigs(Map.of(TopicCopy.resource(topic), changes))
                .all());
    }

    @Override
    public boolean deleteRecords(TopicPartition partition, long offset) {
        await(admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)))
                .lowWatermarks()
                .get(partition));
        return true;
    }
}
