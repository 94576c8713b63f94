/**
 * Checks the files of a log against each other, for {@code millrace log verify} and for a running broker. The checks read the batches in order, keep only their
 * position, and change nothing. They have no threads and no clock.
 *
 * <pre>
 * {@link io.millrace.storage.check.SegmentCheck}           reads the batches of a segment and passes them to the others
 * {@link io.millrace.storage.check.BatchOrder}             offsets and leader epochs, over all segments
 * {@link io.millrace.storage.check.OffsetIndexCheck}       positions in the offset index
 * {@link io.millrace.storage.check.TimeIndexCheck}         timestamps in the time index
 * {@link io.millrace.storage.check.TransactionIndexCheck}  aborted transactions in the transaction index
 * {@link io.millrace.storage.check.RecordsCheck}           records against the headers of their batches
 * {@link io.millrace.storage.check.DamageScan}             the ranges between intact batches, in a running broker
 * {@link io.millrace.storage.check.IndexChecks}            the three indexes, in a running broker
 * </pre>
 */
@NullMarked
package io.millrace.storage.check;

import org.jspecify.annotations.NullMarked;
