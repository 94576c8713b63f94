package io.millrace.simulation.check;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.simulation.check.JobTransaction.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks the outcomes of transactions: what jobs are told, and what {@code read_committed} consumers read. */
public final class TransactionChecker {
    private final Violations violations;
    private final List<JobTransaction> transactions = new ArrayList<>();

    /** The next input of each job, according to its committed transactions. */
    private final Map<String, Long> positions = new HashMap<>();

    private final Map<String, ProducerIdentity> latestProducers = new HashMap<>();

    /** The lowest epoch of each producer id that is not fenced. */
    private final Map<Long, Short> minEpochs = new HashMap<>();

    public TransactionChecker(Violations violations) {
        this.violations = violations;
    }

    public JobTransaction begin(String job, long firstInput, long endInput) {
        JobTransaction transaction = new JobTransaction(transactions.size(), job, firstInput, endInput);
        transactions.add(transaction);
        return transaction;
    }

    /** A run of a job has initialized its producer, which fences all earlier ones. */
    public void onProducerInitialized(String job, ProducerIdentity producer) {
        minEpochs.merge(producer.producerId(), producer.epoch(), (before, next) -> (short) Math.max(before, next));
        latestProducers.merge(job, producer, (before, next) -> isLater(next, before) ? next : before);
    }

    private static boolean isLater(ProducerIdentity one, ProducerIdentity other) {
        return one.producerId() == other.producerId()
                ? one.epoch() > other.epoch()
                : one.producerId() > other.producerId();
    }

    /** A run of a job has fetched the job's committed position. This reveals the outcome of all earlier transactions. */
    public void onResumed(String job, ProducerIdentity producer, long position) {
        if (!producer.equals(latestProducers.get(job))) {
            return; // another run has taken over in the meantime
        }
        for (JobTransaction earlier : transactions) {
            if (earlier.job().equals(job) && earlier.outcome() == Outcome.UNKNOWN) {
                boolean isCommitted = earlier.firstInput() == position(job) && earlier.endInput() == position;
                onEnded(earlier, isCommitted ? Outcome.COMMITTED : Outcome.ABORTED);
            } else if (earlier.job().equals(job) && earlier.outcome() == Outcome.OPEN) {
                onEnded(earlier, Outcome.ABORTED);
            }
        }
        if (position != position(job)) {
            violations.add(
                    Invariant.OFFSETS_ARE_COMMITTED_WITH_THEIR_TRANSACTION,
                    "%s resumes at input %d, but has committed transactions up to %d",
                    job,
                    position,
                    position(job));
        }
    }

    private long position(String job) {
        return positions.getOrDefault(job, 0L);
    }

    /** The outcome of a transaction is known. */
    public void onEnded(JobTransaction transaction, Outcome outcome) {
        Outcome before = transaction.outcome();
        if (before == outcome) {
            return;
        }
        if (before == Outcome.ABORTED || before == Outcome.COMMITTED) {
            violations.add(Invariant.FENCED_PRODUCERS_HAVE_NO_EFFECT, "%s is now %s", transaction, outcome);
        }
        transaction.setOutcome(outcome);
        if (outcome == Outcome.COMMITTED) {
            positions.put(transaction.job(), transaction.endInput());
        } else {
            checkNotReadIfAborted(transaction);
        }
    }

    private void checkNotReadIfAborted(JobTransaction transaction) {
        if (transaction.outcome() == Outcome.ABORTED
                && !transaction.readInputs().isEmpty()) {
            violations.add(
                    Invariant.NO_UNCOMMITTED_RECORD_READ,
                    "records of %s were read: inputs %s",
                    transaction,
                    transaction.readInputs());
        }
    }

    /** A {@code read_committed} consumer has read this value. */
    public void onRead(String value) {
        JobTransaction transaction = transactions.get(JobTransaction.numberOf(value));
        if (transaction.outcome() == Outcome.OPEN) {
            violations.add(
                    Invariant.NO_UNCOMMITTED_RECORD_READ, "%s was read, but its transaction is still open", value);
        }
        if (!transaction.readInputs().add(JobTransaction.inputOf(value))) {
            violations.add(Invariant.IDEMPOTENT_RECORDS_ARE_WRITTEN_ONCE, "%s was read twice", value);
        }
        checkNotReadIfAborted(transaction);
    }

    /** A leader has written a batch. Markers are not checked: they can be duplicated or late, which has no effect. */
    public void onBatch(int broker, ByteBuffer batches, int position) {
        long producerId = RecordBatchFormat.producerId(batches, position);
        short epoch = RecordBatchFormat.producerEpoch(batches, position);
        short minEpoch = minEpochs.getOrDefault(producerId, (short) 0);
        if (!RecordBatchFormat.isControl(batches, position) && epoch < minEpoch) {
            violations.add(
                    Invariant.FENCED_PRODUCERS_HAVE_NO_EFFECT,
                    "broker %d has written records of producer %d with epoch %d, which epoch %d has fenced",
                    broker,
                    producerId,
                    epoch,
                    minEpoch);
        }
    }

    /** At the end of a run, when all committed records were read. */
    public void checkComplete() {
        Map<String, Long> outputs = new HashMap<>();
        for (JobTransaction transaction : transactions) {
            int read = transaction.readInputs().size();
            boolean isComplete = read == transaction.endInput() - transaction.firstInput();
            if (!isComplete && (read > 0 || transaction.outcome() == Outcome.COMMITTED)) {
                violations.add(
                        Invariant.COMMITTED_TRANSACTIONS_ARE_COMPLETE,
                        "only these inputs of %s were read: %s",
                        transaction,
                        transaction.readInputs());
            }
            outputs.merge(transaction.job(), (long) read, Long::sum);
        }
        positions.forEach((job, position) -> {
            long written = outputs.getOrDefault(job, 0L);
            if (written < position) {
                violations.add(
                        Invariant.OFFSETS_ARE_COMMITTED_WITH_THEIR_TRANSACTION,
                        "%s has committed input %d, but only %d records were read",
                        job,
                        position,
                        written);
            }
        });
    }
}
