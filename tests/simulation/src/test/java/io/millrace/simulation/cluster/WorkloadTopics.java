package io.millrace.simulation.cluster;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/** The topics to which simulated clients write. */
public final class WorkloadTopics {
    /** Records outside of transactions. */
    public static final String PLAIN = "t";

    /** Records of transactions only. */
    public static final String TRANSACTIONAL = "output";

    public static final int TRANSACTIONAL_PARTITIONS = 2;

    /** Has two replicas and allows unclean elections. Exists only with tiered storage. */
    public static final String UNCLEAN = "unclean";

    /** Has a small {@code retention.bytes}. Exists only in some runs. */
    public static final String RETAINED = "retained";

    /** A share group reads it. Exists only in some runs. */
    public static final String JOBS = "jobs";

    /** Stays empty, because {@link SimulatedDeadLetters} gets its records. */
    public static final String DEAD_LETTERS = "dead-letters";

    private WorkloadTopics() {}

    public static Uuid topicId(String topic) {
        // The names of two internal topics have the same length.
        return new Uuid(topic.equals(Topic.SHARE_GROUP_STATE_TOPIC_NAME) ? 3 : 2, topic.length());
    }
}
