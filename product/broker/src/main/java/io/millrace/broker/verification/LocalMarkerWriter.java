package io.millrace.broker.verification;

import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.protocol.TransactionMarker;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.TransactionVerificationState;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Writes transaction markers to partitions that this broker leads. Markers for __consumer_offsets go through the group
 * coordinator, which needs them in order with its own records. Thread-safe.
 */
public record LocalMarkerWriter(GroupCoordinator groups) {
    /** Returns NONE when the marker is committed, otherwise the error of the partition leader. */
    public CompletableFuture<Errors> write(
            Partition partition,
            long producerId,
            short epoch,
            TransactionMarker marker,
            TransactionVerificationState terms) {
        if (producerId < 0 || epoch < 0) {
            return CompletableFuture.completedFuture(
                    producerId < 0 ? Errors.INVALID_PRODUCER_ID_MAPPING : Errors.INVALID_PRODUCER_EPOCH);
        }
        return partition.id().topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)
                ? groups.completeTransaction(partition.id().partition(), producerId, epoch, marker, terms)
                        .thenApply(LocalMarkerWriter::toPartitionError)
                : partition.endTransaction(producerId, epoch, marker, terms);
    }

    /** Senders of markers expect the errors of a partition leader, not those of a group coordinator. */
    private static Errors toPartitionError(Errors coordinatorError) {
        return switch (coordinatorError) {
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS ->
                Errors.NOT_LEADER_OR_FOLLOWER;
            default -> coordinatorError;
        };
    }
}
