package io.millrace.standby.machine;

import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.standby.CopyMark;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * A topic of the link that the primary has, and whose copy has not begun. A forced promotion loses all its records.
 *
 * @param records the sum of its end offsets, or {@link StandbyStatus#UNKNOWN} if a partition is not available
 */
record UncopiedTopic(String id, long records) {
    static UncopiedTopic of(String name, DescribePrimaryCall.Source source, Map<TopicPartition, Long> ends) {
        List<TopicPartition> partitions = CopyQueries.partitions(name, source.partitions());
        return new UncopiedTopic(
                source.id(),
                ends.keySet().containsAll(partitions)
                        ? partitions.stream()
                                .mapToLong(partition -> ends.getOrDefault(partition, 0L))
                                .sum()
                        : StandbyStatus.UNKNOWN);
    }

    /**
     * Whether the status needs a row for it. A held topic has its own, and the copy can have begun since the measurement.
     *
     * @param mark that of this cluster's topic with the same name
     */
    boolean needsRow(CopyMark mark) {
        return records != 0
                && (!mark.isReadOnly() || (mark.isCopy() && !mark.sourceId().equals(id)));
    }

    static StandbyStatus.Topic row(String name, long records) {
        return new StandbyStatus.Topic(
                name, StandbyStatus.STARTING, records, records, "The copy of the primary's topic has not begun.", "");
    }
}
