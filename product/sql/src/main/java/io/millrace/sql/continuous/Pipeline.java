package io.millrace.sql.continuous;

import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The topics and the group of a continuous query.
 *
 * @param windows null for a query on single records
 * @param deadLetters the topic that the user has named for late and failing records, or null
 */
public record Pipeline(
        String input,
        String output,
        String group,
        String sql,
        @Nullable WindowRules windows,
        @Nullable String deadLetters) {
    private static final int TOPIC_LENGTH_MAX = 249;

    /** The topic for dead letters. Windows always have one, for their late records. The owner of a prefix may use its default name. */
    public @Nullable String letterTopic() {
        if (deadLetters != null || windows == null) {
            return deadLetters;
        }
        String name = "dlq." + group.replaceAll("[^\\w.-]", "_");
        return name.substring(0, Math.min(name.length(), TOPIC_LENGTH_MAX));
    }

    String queryHash() {
        return Integer.toHexString(sql.hashCode());
    }

    String foreignMembers() {
        return "The group '" + group + "' has members of another kind. Choose another --group for this query.";
    }

    TopicPartition partition(int index) {
        return new TopicPartition(input, index);
    }

    /**
     * The starts of transactional ids, of which a process takes the first that it may use. Released versions have only the first, and
     * the roles of a prefix cover only the second. Processes may differ in their choice, because the group's generation fences them.
     */
    List<String> transactionalIdPrefixes() {
        return List.of("millrace-sql-" + group + '-', group + "-millrace-sql-");
    }
}
