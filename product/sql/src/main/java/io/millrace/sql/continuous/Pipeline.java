package io.millrace.sql.continuous;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The topics and the group of a continuous query.
 *
 * @param windows null for a query on single records
 * @param deadLetters the topic for late and failing records, or null
 */
public record Pipeline(
        String input,
        String output,
        String group,
        String sql,
        @Nullable WindowRules windows,
        @Nullable String deadLetters) {
    String queryHash() {
        return Integer.toHexString(sql.hashCode());
    }

    String foreignMembers() {
        return "The group '" + group + "' has members of another kind. Choose another --group for this query.";
    }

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
