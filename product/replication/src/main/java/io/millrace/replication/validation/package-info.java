/**
 * Checks of the batches that producers send. {@link io.millrace.replication.validation.RecordBatchValidation} checks
 * headers and uncompressed records on the event loop, and {@link io.millrace.replication.validation.QuickValidation} the records of
 * small compressed batches. {@link io.millrace.replication.validation.RecordConversion} checks the other compressed batches on a thread that may
 * block, and compresses batches again if their topic has another format.
 * {@link io.millrace.replication.validation.SchemaValidator} adds the checks against the schema registry.
 *
 * <p>Kafka's Java consumer can read every batch that these classes accept from a producer. Imports are copies, and keep their records as they are.
 */
@NullMarked
package io.millrace.replication.validation;

import org.jspecify.annotations.NullMarked;
