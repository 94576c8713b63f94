/**
 * Reads and writes the records of a batch in bounded memory.
 *
 * <pre>
 * RecordStream        reads the records of any batch without loading them
 * BatchFraming        finds bytes behind the first compressed frame of a batch
 * BatchDecompressor   decompresses a small batch at once, into a buffer that it reuses
 * BatchEncoder        writes a batch without holding it
 * RecordMemory        the budget for whole batches, whole records and decompressors
 * BatchMemory         what a batch needs of that budget
 * LoadedBatch         a batch on the heap, with its part of the budget
 * UnreadableOffsets   stored batches that match their checksums, but cannot be read
 * </pre>
 */
@NullMarked
package io.millrace.protocol.records;

import org.jspecify.annotations.NullMarked;
