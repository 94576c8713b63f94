package io.millrace.storage.producer;

/**
 * The state of a producer in a log, for the DescribeProducers API.
 *
 * @param lastSequence sequence of its last record, -1 if it has written nothing in this epoch
 * @param coordinatorEpoch epoch of the coordinator that wrote its last marker, -1 without one
 * @param transactionStart offset of the first record of its open transaction, -1 without one
 */
public record ActiveProducer(
        long producerId,
        short epoch,
        int lastSequence,
        long lastActiveMs,
        int coordinatorEpoch,
        long transactionStart) {}
