package io.millrace.cli.cluster;

import static io.millrace.cli.command.AdminCommand.PARTITION_ORDER;

import java.util.Collection;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Names partitions in messages. */
final class PartitionNames {
    private static final int MAX_NAMED = 5;

    private PartitionNames() {}

    /** The number of partitions and the first names: "12 partitions (orders-0, orders-1, ...)". */
    static String summary(Collection<TopicPartition> partitions) {
        String names = partitions.stream()
                .sorted(PARTITION_ORDER)
                .limit(MAX_NAMED)
                .map(TopicPartition::toString)
                .collect(Collectors.joining(", "));
        return count(partitions.size()) + " (" + names + (partitions.size() > MAX_NAMED ? ", ...)" : ")");
    }

    static String count(int partitions) {
        return partitions + (partitions == 1 ? " partition" : " partitions");
    }
}
