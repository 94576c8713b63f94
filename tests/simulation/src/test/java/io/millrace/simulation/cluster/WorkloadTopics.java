package io.millrace.simulation.cluster;

import org.apache.kafka.common.Uuid;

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

    private WorkloadTopics() {}

    public static Uuid topicId(String topic) {
        return new Uuid(2, topic.length());
    }
}
