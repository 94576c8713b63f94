/**
 * Decides about the creation and extension of topics: validates requests, places replicas, and creates topics
 * automatically.
 *
 * <pre>
 * request -> {@link io.millrace.broker.topics.TopicPlanner} (pure: cluster image + request + random value -> command or error)
 *         -> metadata log -> cluster image
 * </pre>
 */
@NullMarked
package io.millrace.broker.topics;

import org.jspecify.annotations.NullMarked;
