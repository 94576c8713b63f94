package io.millrace.migration.cluster;

import java.util.List;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Creates and changes topics in the target of a copy. The methods block, and throw the exception of a Kafka error code. */
public interface TopicChanges {
    /** Returns the id of the new topic. */
    Uuid create(NewTopic topic);

    void increasePartitions(String topic, int count);

    void alterConfig(String topic, List<AlterConfigOp> changes);

    /** Deletes the records before an offset. Returns false if the target cannot do that yet. */
    boolean deleteRecords(TopicPartition partition, long offset);

    /** Whether only the copy changes the settings of its topics, so that it resets all that the source lacks. */
    default boolean ownsSettings() {
        return false;
    }
}
