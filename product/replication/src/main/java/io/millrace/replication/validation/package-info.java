/**
 * Checks of the batches that producers send. {@link io.millrace.replication.validation.RecordBatchValidation} checks
 * headers and uncompressed records on the event loop. {@link io.millrace.replication.validation.RecordConversion}
 * decompresses batches where the topic's configuration requires it, and compresses them again in another format.
 * {@link io.millrace.replication.validation.SchemaValidator} adds the checks against the schema registry.
 *
 * <p>A batch is also decompressed if its header lacks a plausible largest timestamp, which is then corrected.
 */
@NullMarked
package io.millrace.replication.validation;

import org.jspecify.annotations.NullMarked;
