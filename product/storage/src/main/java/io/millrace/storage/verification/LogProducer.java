package io.millrace.storage.verification;

/**
 * A producer of a log, as DescribeProducers shows it.
 *
 * @param lastSequence sequence of its last record, -1 without a batch of this epoch
 * @param coordinatorEpoch epoch of the coordinator that ended its last transaction, -1 without one
 * @param transactionStart offset of the first record of its open transaction, -1 without one
 */
public record LogProducer(
        long producerId,
        short epoch,
        int lastSequence,
        long lastActiveMs,
        int coordinatorEpoch,
        long transactionStart) {}
