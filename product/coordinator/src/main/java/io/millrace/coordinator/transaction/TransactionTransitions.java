package io.millrace.coordinator.transaction;

import static io.millrace.coordinator.transaction.record.TransactionStatus.COMPLETE_ABORT;
import static io.millrace.coordinator.transaction.record.TransactionStatus.COMPLETE_COMMIT;
import static io.millrace.coordinator.transaction.record.TransactionStatus.DEAD;
import static io.millrace.coordinator.transaction.record.TransactionStatus.EMPTY;
import static io.millrace.coordinator.transaction.record.TransactionStatus.ONGOING;
import static io.millrace.coordinator.transaction.record.TransactionStatus.PREPARE_ABORT;
import static io.millrace.coordinator.transaction.record.TransactionStatus.PREPARE_COMMIT;
import static io.millrace.coordinator.transaction.record.TransactionStatus.PREPARE_EPOCH_FENCE;

import io.millrace.coordinator.transaction.record.TransactionStatus;
import java.util.Map;
import java.util.Set;

/**
 * Valid state transitions of a transactional id.
 *
 * <pre>
 * Empty              a producer was initialized             next: Empty, Ongoing, PrepareAbort (of nothing), Dead
 * Ongoing            the transaction has partitions         next: Ongoing, PrepareCommit, PrepareAbort, PrepareEpochFence
 * PrepareEpochFence  the producer is fenced; never logged   next: PrepareAbort
 * PrepareCommit      decided; markers are being written     next: CompleteCommit
 * PrepareAbort       decided; markers are being written     next: CompleteAbort
 * CompleteCommit     all partitions have their marker       next: as Empty
 * CompleteAbort      all partitions have their marker       next: as Empty
 * Dead               the id has expired
 * </pre>
 */
final class TransactionTransitions {
    private static final Set<TransactionStatus> FROM_IDLE = Set.of(EMPTY, ONGOING, PREPARE_ABORT, DEAD);
    private static final Map<TransactionStatus, Set<TransactionStatus>> NEXT = Map.of(
            EMPTY, FROM_IDLE,
            ONGOING, Set.of(ONGOING, PREPARE_COMMIT, PREPARE_ABORT, PREPARE_EPOCH_FENCE),
            PREPARE_EPOCH_FENCE, Set.of(PREPARE_ABORT),
            PREPARE_COMMIT, Set.of(COMPLETE_COMMIT),
            PREPARE_ABORT, Set.of(COMPLETE_ABORT),
            COMPLETE_COMMIT, FROM_IDLE,
            COMPLETE_ABORT, FROM_IDLE,
            DEAD, Set.of());

    private TransactionTransitions() {}

    static boolean isValid(TransactionStatus from, TransactionStatus to) {
        return NEXT.getOrDefault(from, Set.of()).contains(to);
    }
}
