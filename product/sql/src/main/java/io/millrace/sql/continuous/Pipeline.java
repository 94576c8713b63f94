package io.millrace.sql.continuous;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The topics and the group of a continuous query.
 *
 * @param windows null for a query on single records
 */
public record Pipeline(
        String input,
        String output,
        String group,
        String sql,
        @Nullable WindowRules windows) {
    TopicPartition partition(int index) {
        return new TopicPartition(input, index);
    }

    /** A process uses the id of its lowest partition, so that its successor knows which transactions to abort. */
    String transactionalId(int partition) {
        return transactionalIdPrefix() + partition;
    }

    String transactionalIdPrefix() {
        return "millrace-sql-" + group + '-';
    }
}
