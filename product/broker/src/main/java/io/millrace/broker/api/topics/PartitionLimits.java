package io.millrace.broker.api.topics;

import io.millrace.metadata.ClusterImage;
import java.util.Optional;

/** Limits the number of partitions that one request can create, and that a cluster can have. */
public final class PartitionLimits {
    /** Kafka's limit. */
    public static final int PER_REQUEST = 10_000;

    public static final String QUOTA_MESSAGE = "The quota controller_mutation_rate has been exceeded. Try again later.";

    static final int PER_CLUSTER = 200_000;

    private PartitionLimits() {}

    /** Returns the message of a POLICY_VIOLATION, or empty if the partitions can be added. */
    public static Optional<String> check(ClusterImage image, long added) {
        if (added > PER_REQUEST) {
            return Optional.of("Excessively large number of partitions per request. The maximum is " + PER_REQUEST
                    + ", this request creates " + added + ".");
        }
        long current = image.topics().values().stream()
                .mapToLong(topic -> topic.partitions().size())
                .sum();
        return current + added > PER_CLUSTER
                ? Optional.of("A cluster can have at most " + PER_CLUSTER + " partitions. This one has " + current
                        + ", and the request adds " + added + ".")
                : Optional.empty();
    }
}
