package io.millrace.queues.delivery;

import java.util.function.LongFunction;

/**
 * The result of one read of the log.
 *
 * @param offset where the read has started
 * @param batches in the order of the log; offsets between them have no records
 * @param facts looks up a record of a deliverable batch. Offsets are asked for in ascending order, and only if the group needs them
 */
public record LogRead(long offset, Iterable<ReadBatch> batches, LongFunction<RecordFacts> facts) {}
