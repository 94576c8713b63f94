/**
 * Kafka's wire protocol. Opens no sockets and no files. The classes for message bodies come from kafka-clients.
 *
 * <pre>
 * RequestDecoder     frame -> header and body, checked against the ApiRegistry
 * ResponseFrame      header and body -> frame
 * RequestFrame       the same for requests between brokers
 * LeaderClient       the Produce, Fetch and ListOffsets requests that Millrace itself sends as a client
 * ErrorMapping       exceptions -> error codes and error responses
 * RecordBatchFormat  header fields of record batches
 * </pre>
 *
 * <p>{@code RequestReader} decodes headers and Produce requests without Kafka's generated classes, which cost more CPU.
 */
@NullMarked
package io.millrace.protocol;

import org.jspecify.annotations.NullMarked;
