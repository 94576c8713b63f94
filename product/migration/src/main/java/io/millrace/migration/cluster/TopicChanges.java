package io.millrace.migration.cluster;

import java.util.List;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.TopicPartition;

/** Changes topics that the target of a copy already has. The methods block, and throw the exception of a Kafka error code. */
public interface TopicChanges {
    void increasePartitions(String topic, int count);

    void alterConfig(String topic, List<AlterConfigOp> changes);

    /** Deletes the records before an offset. Returns false if the target cannot do that yet. */
    boolean deleteRecords(TopicPartition partition, long offset);

    /** Whether only the copy changes the settings of its topics, so that it resets all that the source lacks. */
    default boolean ownsSettings() {
        return false;
    }
}
