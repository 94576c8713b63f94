/**
 * Requests for streams groups (KIP-1071): one handler per API key. {@code InternalTopicCreation} creates the topics that
 * an application needs.
 */
@NullMarked
package io.millrace.broker.api.streams;

import org.jspecify.annotations.NullMarked;
