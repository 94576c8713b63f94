package io.millrace.queues.state;

import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.StateBatch;
import io.millrace.metadata.config.keys.GroupConfigs;
import java.util.Map;
import java.util.Optional;

/**
 * The offset from which a share group keeps retention from deleting the records of a partition by their age.
 *
 * @param isQueue whether the group has a dead-letter topic. A queue also needs the topic's partitions in which it has no state yet
 */
public record FirstUnfinishedJob(String group, String topicId, int partition, long offset, boolean isQueue) {
    /**
     * A queue needs all its unfinished jobs. Any other group needs only the jobs that wait for it to get a dead-letter topic, so that a
     * forgotten reader holds nothing, as in Kafka.
     */
    static Optional<FirstUnfinishedJob> of(SharePartitionKey key, ShareState state, Map<String, String> groupConfig) {
        String letterTopic = groupConfig.get(GroupConfigs.DEAD_LETTER_TOPIC);
        Optional<Long> first = letterTopic == null
                ? state.batches().stream()
                        .filter(batch -> batch.deliveryState() == StateBatch.ARCHIVING)
                        .map(StateBatch::firstOffset)
                        .findFirst()
                : Optional.of(Math.max(0, state.startOffset())).filter(_ -> !letterTopic.isEmpty());
        return first.map(offset -> new FirstUnfinishedJob(
                key.groupId(), key.topicId().toString(), key.partition(), offset, letterTopic != null));
    }
}
