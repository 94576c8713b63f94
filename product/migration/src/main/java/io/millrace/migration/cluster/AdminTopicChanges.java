package io.millrace.migration.cluster;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.ResourceWriter;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Changes topics with Kafka's admin client. */
record AdminTopicChanges(Admin admin) implements TopicChanges {
    @Override
    public Uuid create(NewTopic topic) {
        return await(new ResourceWriter(admin).createTopics(List.of(topic)).topicId(topic.name()));
    }

    @Override
    public void increasePartitions(String topic, int count) {
        await(new ResourceWriter(admin).increasePartitions(Map.of(topic, count)).get(topic));
    }

    @Override
    public void alterConfig(String topic, List<AlterConfigOp> changes) {
        new ResourceWriter(admin).configure(TopicCopy.resource(topic), changes);
    }

    @Override
    public boolean deleteRecords(TopicPartition partition, long offset) {
        await(admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)))
                .lowWatermarks()
                .get(partition));
        return true;
    }
}
