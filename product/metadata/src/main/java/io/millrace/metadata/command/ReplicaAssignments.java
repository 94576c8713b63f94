package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.RefusedCommandException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.PVector;

/** Creates partitions from an assignment of replicas, with the checks and error messages of Kafka's controller. */
final class ReplicaAssignments {
    /** The limit of Kafka's controller. It bounds how much one command can add to the image. */
    static final int MAX_PARTITIONS_PER_COMMAND = 10_000;

    private ReplicaAssignments() {}

    /** Appends a partition for each list of replicas. Its leader is the first replica on an active broker, if possible not a full one or one in maintenance. */
    static PVector<PartitionImage> append(
            ClusterImage image,
            PVector<PartitionImage> existing,
            List<List<Integer>> assignment,
            int replicationFactor) {
        if (assignment.size() > MAX_PARTITIONS_PER_COMMAND) {
            throw new RefusedCommandException(
                    Errors.POLICY_VIOLATION,
                    "Cannot create " + assignment.size() + " partitions at once: the limit is "
                            + MAX_PARTITIONS_PER_COMMAND);
        }
        Comparator<Integer> leaderPreference = ElectionSettings.of(image, "").leaderPreference();
        return existing.plusAll(assignment.stream()
                .map(replicas -> newPartition(image, replicas, replicationFactor, leaderPreference))
                .toList());
    }

    private static PartitionImage newPartition(
            ClusterImage image, List<Integer> replicas, int replicationFactor, Comparator<Integer> leaderPreference) {
        requireValid(image, replicas);
        if (replicas.size() != replicationFactor) {
            throw invalid("The manual partition assignment includes a partition with " + replicas.size()
                    + " replica(s), but this is not consistent with previous partitions, which have "
                    + replicationFactor + " replica(s).");
        }
        List<Integer> active = replicas.stream()
                .filter(id -> BrokerCommands.isActive(image, id))
                .toList();
        if (active.isEmpty()) {
            throw invalid("All brokers specified in the manual partition assignment " + replicas
                    + " are fenced or in controlled shutdown.");
        }
        int leader = Collections.min(active, leaderPreference);
        return new PartitionImage(replicas, active, leader, 0, 0);
    }

    /** Refuses replicas that are empty, contain duplicates or name unregistered brokers. */
    static void requireValid(ClusterImage image, List<Integer> replicas) {
        if (replicas.isEmpty()) {
            throw invalid("The manual partition assignment includes an empty replica list.");
        }
        Set<Integer> seen = new HashSet<>();
        for (int id : replicas) {
            if (!image.brokers().containsKey(id)) {
                throw invalid("The manual partition assignment includes broker " + id
                        + ", but no such broker is registered.");
            }
            if (!seen.add(id)) {
                throw invalid("The manual partition assignment includes the broker " + id + " more than once.");
            }
        }
    }

    private static RefusedCommandException invalid(String message) {
        return new RefusedCommandException(Errors.INVALID_REPLICA_ASSIGNMENT, message);
    }
}
