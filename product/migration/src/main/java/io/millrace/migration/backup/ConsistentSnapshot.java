package io.millrace.migration.backup;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.Pieces;
import io.millrace.client.TransactionListings;
import io.millrace.client.TransactionalProducers;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.TransferWarnings;
import io.millrace.migration.records.PartitionRange;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Takes a snapshot that divides no committed transaction. The markers of a transaction reach its partitions one by one. So
 * the offsets count only if the coordinators show that no transaction has committed while they were read. A busy cluster is
 * asked for a {@link CommitCut} instead.
 */
final class ConsistentSnapshot {
    private static final String RISK = "The backup may have the last transactions in only some of their partitions: ";

    private ConsistentSnapshot() {}

    /** The fields of a transaction's description, of which a commit changes at least one. */
    private record Stage(TransactionState state, long producerId, int epoch, OptionalLong startTimeMs) {}

    /** The state of a transactional producer in one partition. */
    private record Writer(TopicPartition partition, long producerId, int epoch, int lastSequence, boolean isOpen) {}

    /** @param limit how long to wait for a pause if the cut is refused */
    static ClusterSnapshot take(
            Admin admin, Supplier<ClusterSnapshot> read, CommitCut cut, Duration limit, TransferWarnings warnings) {
        warnings.resolve(RISK);
        long startNanos = System.nanoTime();
        String problem;
        do {
            try {
                Map<String, Stage> before = stages(admin);
                ClusterSnapshot snapshot = read.get();
                Set<Writer> unlisted = unlistedWriters(admin, snapshot, before);
                boolean areIdle = unlisted.stream().noneMatch(Writer::isOpen);
                if (areIdle && !unlisted.isEmpty()) {
                    snapshot = read.get();
                    areIdle = unlisted.equals(unlistedWriters(admin, snapshot, before));
                }
                Map<String, Stage> after = stages(admin);
                if (areIdle
                        && after.equals(before)
                        && after.values().stream()
                                .noneMatch(stage -> stage.state() == TransactionState.PREPARE_COMMIT)) {
                    return snapshot;
                }
                try {
                    return cut.take(snapshot);
                } catch (KafkaException e) {
                    problem = (areIdle
                                    ? "they committed without a pause for "
                                    : "the user lacks Describe on their transactional ids, they were active for ")
                            + limit.toSeconds()
                            + " s, and the cluster did not hold them back (" + e.getMessage()
                            + "). Use a user with Alter on the cluster, or pause the transactional producers while a backup starts.";
                }
            } catch (TransactionalIdNotFoundException e) {
                problem = String.valueOf(e.getMessage());
            } catch (UnsupportedVersionException e) {
                problem = String.valueOf(e.getMessage());
                break;
            }
        } while (System.nanoTime() - startNanos < limit.toNanos());
        warnings.addOmission(RISK, RISK + problem);
        return read.get();
    }

    /** The coordinators list only the transactional ids that the user may describe. The partitions show the other producers to any reader. */
    private static Set<Writer> unlistedWriters(Admin admin, ClusterSnapshot snapshot, Map<String, Stage> listed) {
        Set<Long> listedIds = listed.values().stream().map(Stage::producerId).collect(Collectors.toSet());
        Set<Writer> writers = new HashSet<>();
        TransactionalProducers.in(
                        admin,
                        snapshot.ranges().stream()
                                .map(PartitionRange::partition)
                                .toList())
                .forEach((partition, state) -> {
                    if (!listedIds.contains(state.producerId())) {
                        writers.add(new Writer(
                                partition,
                                state.producerId(),
                                state.producerEpoch(),
                                state.lastSequence(),
                                state.currentTransactionStartOffset().isPresent()));
                    }
                });
        return writers;
    }

    private static Map<String, Stage> stages(Admin admin) {
        List<String> ids = TransactionListings.read(admin, new ListTransactionsOptions()).stream()
                .map(TransactionListing::transactionalId)
                .toList();
        Map<String, Stage> stages = new HashMap<>();
        for (List<String> piece : Pieces.of(ids)) {
            await(admin.describeTransactions(piece).all())
                    .forEach((id, each) -> stages.put(
                            id,
                            new Stage(
                                    each.state(),
                                    each.producerId(),
                                    each.producerEpoch(),
                                    each.transactionStartTimeMs())));
        }
        return stages;
    }
}
