/**
 * Compares generated conversations with those of Apache Kafka: what is stored, what is refused, and which requests wait.
 *
 * <pre>
 * seed -> Conversation     a topic, and the steps of producers and consumers with their settings
 *      -> Run              the conversation with one broker
 *      -> Transcript       its outcome, without anything that depends on the clock or on generated ids
 * </pre>
 *
 * The steps send the requests that a client with those settings would send. A real client would form other batches in each run.
 */
@NullMarked
package io.millrace.compat.conversation;

import org.jspecify.annotations.NullMarked;
