/**
 * Reads and writes the records of a batch in bounded memory.
 *
 * <pre>
 * RecordStream   reads the records of any batch without loading them
 * BatchEncoder   writes a batch without holding it
 * RecordMemory   the budget for whole batches, whole records and decompressors
 * BatchMemory    what a batch needs of that budget
 * LoadedBatch    a batch on the heap, with its part of the budget
 * </pre>
 */
@NullMarked
package io.millrace.protocol.records;

import org.jspecify.annotations.NullMarked;
